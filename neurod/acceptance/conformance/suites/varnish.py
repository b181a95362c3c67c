"""Runs the Varnish test cases that need no VCL, with a node in place of Varnish."""

import re

from results import Result
from servers import HTTP_PORT, ORIGIN_PORT, Node, client
from sources import Checkout
from system import install_debian_packages

# This is Varnish 7.1.1, the version of Debian 12's varnishtest.
SOURCE = Checkout("varnishcache/varnish-cache", "7cee1c581bead20e88d101ab3d72afb29f14d87a")

# This case expects an exact Age, so its result depends on the speed of the machine.
TIMING_DEPENDENT = "s00006"

# A command includes any indented lines and closing braces that follow it.
COMMAND = re.compile(r"^[a-z].*\n(?:(?:[^a-z\n].*)?\n)*", re.M)
# The permitted arguments choose Varnish's storage, hash table, polling method and threads, which clients cannot see.
EMPTY_VCL = re.compile(r'varnish v1 (-arg "-([shW]|p thread_pool)[^"]*" )?-vcl\+backend\s*(\{\s*\}|"")')
PORTABLE = re.compile(r"(varnishtest|server|client|barrier|delay)\b")
# These commands only start or tune Varnish, enable HTTP/2, or inspect its logs and counters.
IGNORED = re.compile(r"logexpect|varnish v1 -(start|expect|vsl_catchup|vsc"
                     r"|cli(ok)? .param.set (debug|vsl_mask|accept_filter|thread_pool|feature \+http2))")
REQUEST = re.compile(r"^[ \t]*txreq\b(?:\\\n|.)*", re.M)
# varnishtest's default handshake does not expect the WINDOW_UPDATE frame that follows the node's SETTINGS frame.
HTTP2_HANDSHAKE = "txpri\nstream 0 {\ntxsettings\nrxsettings\nrxwinup\ntxsettings -ack\nrxsettings\n} -run\n"


def install():
    install_debian_packages(["varnish"])
    SOURCE.install()


def test(logs):
    with Node(logs) as node:
        for port, (name, script) in enumerate(portable_cases(), ORIGIN_PORT):
            # Each case gets an empty cache, a new origin and its own host, so that it cannot affect the next one.
            node.reconfigure({"origin": f"127.0.0.1:{port}", "default-ttl": "120s"})
            node.api("/purge", {"all": True})
            file = logs / f"{name}.vtc"
            file.write_text(re.sub("(?m)^server s1", f"server s1 -listen 127.0.0.1:{port}", script, count=1), "latin-1")
            output = client(
                "varnishtest", "-v", "-t", "30", "-b", "16M", f"-Dv1_sock=127.0.0.1:{HTTP_PORT}", "-Dv1_addr=127.0.0.1",
                f"-Dv1_port={HTTP_PORT}", file, log=logs / f"{name}.log")
            errors = re.findall(r"^---- (.*)", output, re.M) or ["the case did not finish"]
            yield Result(name, "" if f"{file} passed" in output else errors[0])


def portable_cases():
    """Yields the name and script of each case that sends requests through Varnish with its default settings."""
    for file in sorted(SOURCE.path.glob("bin/varnishtest/tests/*.vtc")):
        if file.stem == TIMING_DEPENDENT:
            continue
        text = file.read_text("latin-1")
        commands = [each for each in COMMAND.findall(text) if not (EMPTY_VCL.match(each) or IGNORED.match(each))]
        sends_tcp_requests = "\nclient" in text and "-listen" not in text
        if EMPTY_VCL.search(text) and all(map(PORTABLE.match, commands)) and sends_tcp_requests:
            yield file.stem, "".join(adapt(command, f"{file.stem}.example.com") for command in commands)


def adapt(command, host):
    """Gives requests a host, adjusts the HTTP/2 handshake, and removes the checks of Varnish's transaction IDs."""
    is_http2 = bool(re.search(r"^\s+stream ", command, re.M))
    command = REQUEST.sub(lambda request: with_host(request[0], host, is_http2), command)
    if "txpri" in command.split():
        command = command.replace("rxsettings", "rxsettings\nrxwinup", 1).replace("expect settings.ack == false", "")
    else:
        command = re.sub(r"(?m)^(?=\s+stream )", HTTP2_HANDSHAKE, command, count=1)
    return re.sub(r"(?im)^\s*expect \S+\.x-varnish .*", "", command)


def with_host(request, host, is_http2):
    """Adds the host to a txreq command, unless the command already specifies one."""
    if "-noadd" in request:
        return request
    options = []
    if is_http2:
        # varnishtest would send these defaults after the regular headers, which is invalid (RFC 9113, section 8.3).
        options = [each for each in ("-req GET", "-scheme http", "-url /") if each.split()[0] not in request.split()]
    if not re.search("(?i)host|:authority|idxHdr", request):
        options.append(f"-hdr :authority {host}" if is_http2 else f'-hdr "Host: {host}"')
    return re.sub(r'txreq([\s\\]+-(req|method|url|proto) ("[^"]*"|\S+))*', " ".join([r"\g<0>", *options]), request)
