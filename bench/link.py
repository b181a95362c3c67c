"""Delays, limits and drops real IP packets, without the kernel's netem module.

    with Link(Shape(megabits=1.6, round_trip_ms=150, loss_percent=0), queue_ms=200):
        subprocess.run(["curl", f"http://{FAR}:8080/"])

The link leads back to this host: a packet sent to FAR arrives at NEAR, and seems to come from FAR. Servers must
therefore listen on NEAR or on all addresses. Use it only in a network namespace of your own.
"""

import collections
import fcntl
import multiprocessing
import os
import random
import select
import socket
import struct
import subprocess
import time
from contextlib import ExitStack
from typing import NamedTuple

NEAR, FAR = "10.1.0.1", "10.1.0.2"
# These constants are from linux/if_tun.h. The offloads are those for checksums and for the segmentation of TCP and UDP.
TUNSETIFF, TUNSETOFFLOAD, TUN_WITH_VIRTIO_HEADER, OFFLOADS = 0x400454CA, 0x400454D0, 0x5001, 0x63
# Every packet starts with a virtio header, which tells the kernel how to split it. The IP header follows.
IP_START = 10
# The link carries only IPv4 without options, so the addresses and the ports are at fixed positions.
HEADERS = struct.Struct("!B8xB2x4s4sHH")
MAX_READ_BYTES = IP_START + (64 << 10)
# Python cannot relay single packets much faster than this.
MAX_MEGABITS_WITHOUT_OFFLOADS = 200
# This is the initial congestion window of Linux (RFC 6928).
DEFAULT_INITIAL_PACKETS = 10


class Shape(NamedTuple):
    """The properties of a link. The rate and the loss apply to each direction."""
    megabits: float
    round_trip_ms: float
    loss_percent: float = 0

    def __str__(self):
        return f"{self.megabits:,g} Mbit/s, {self.round_trip_ms:g} ms, {self.loss_percent:g}% loss"


class Link(ExitStack):
    """A TUN device, and a process that relays its packets until the context ends.

    Packets from servers and packets from clients have separate queues, which drop new packets once they hold `queue_ms`
    of traffic. The lower of a packet's two ports is taken to be the server's.

    Above 200 Mbit/s, the kernel hands over batches of up to 64 KiB, which are delayed or dropped as a whole. This
    requires Linux 6.2.
    """

    def __init__(self, shape, queue_ms, interface_mtu=1500):
        super().__init__()
        self.shape, self.queue_seconds = shape, queue_ms / 1000
        # Larger UDP packets are dropped. The limit may be changed while the link is in use.
        self.udp_mtu = multiprocessing.RawValue("i", MAX_READ_BYTES)
        self.largest_udp = multiprocessing.RawValue("i", 0)
        self.device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        self.callback(os.close, self.device)
        fcntl.ioctl(self.device, TUNSETIFF, struct.pack("16sH22x", b"far", TUN_WITH_VIRTIO_HEADER))
        if shape.megabits > MAX_MEGABITS_WITHOUT_OFFLOADS:
            fcntl.ioctl(self.device, TUNSETOFFLOAD, OFFLOADS)
        # An IPv6 address would appear a moment later, and a browser cancels its requests when the addresses change.
        ip("link set far addrgenmode none")
        ip(f"address add {NEAR}/24 dev far")
        ip(f"link set far up mtu {interface_mtu} txqueuelen 10000")
        self.process = multiprocessing.get_context("fork").Process(target=self.relay)
        self.process.start()
        self.callback(self.process.join)
        self.callback(self.process.kill)

    def use_congestion_control(self, algorithm, initial_packets=DEFAULT_INITIAL_PACKETS):
        """Selects the algorithm and the initial window for new TCP connections over this link."""
        ip(f"route replace {FAR} dev far congctl {algorithm} initcwnd {initial_packets}")

    def relay(self):
        seconds_per_byte, delay_seconds = 8e-6 / self.shape.megabits, self.shape.round_trip_ms / 2000
        chance, loss = random.Random(1), self.shape.loss_percent / 100
        queues, busy_until = (collections.deque(), collections.deque()), [0, 0]
        while True:
            now = time.monotonic()
            for queue in queues:
                if queue and queue[0][0] <= now:
                    os.write(self.device, queue.popleft()[1])
            try:
                frame = bytearray(os.read(self.device, MAX_READ_BYTES))
            except BlockingIOError:
                due = min((queue[0][0] for queue in queues if queue), default=now + 1)
                if due > now:
                    select.select([self.device], [], [], due - now)
                continue
            version, protocol, source, target, source_port, target_port = HEADERS.unpack_from(frame, IP_START)
            size, direction = len(frame) - IP_START, source_port < target_port
            udp_bytes = size if protocol == socket.IPPROTO_UDP else 0
            is_lost = chance.random() < loss or busy_until[direction] - now > self.queue_seconds
            if version == 0x45 and udp_bytes <= self.udp_mtu.value and not is_lost:
                self.largest_udp.value = max(self.largest_udp.value, udp_bytes)
                busy_until[direction] = max(busy_until[direction], now) + size * seconds_per_byte
                # Swapping the two addresses leaves all checksums valid.
                frame[IP_START + 12:IP_START + 20] = target + source
                queues[direction].append((busy_until[direction] + delay_seconds, frame))


def ip(command):
    subprocess.run(["ip", *command.split()], check=True)
