"""Runs nginx's HTTP/3 and QUIC tests against a node, with nginx as the node's origin."""

import re

from results import Result
from servers import ADAPTERS, HTTPS_PORT, ORIGIN_PORT, Node, client
from sources import Checkout
from system import expect, install_debian_packages

SOURCE = Checkout("nginx/nginx-tests", "76bb761cdcaeb6cb024d605c2ef91bf8d8a602d7")

# The other files test directives or variables that apply only when nginx itself terminates QUIC.
FILES = ["h3_congestion_ack", "h3_headers", "h3_proxy", "h3_proxy_max_temp_file_size", "h3_request_body",
         "h3_request_body_extra", "h3_trailers", "quic_key_update"]


def install():
    install_debian_packages(["perl", "libcryptx-perl"])
    SOURCE.install()


def test(logs):
    with Node(logs) as node:
        for port, name in enumerate(FILES, ORIGIN_PORT):
            node.reconfigure({"origin": f"127.0.0.1:{port}", "cache": "off"})
            env = {"TEST_NGINX_BINARY": "/usr/sbin/nginx", "TEST_NGINX_GLOBALS": "user root;",
                   "NODE_PORT": str(HTTPS_PORT), "ORIGIN_PORT": str(port)}
            log = logs / f"{name}.log"
            output = client("perl", "-Ilib", f"-I{ADAPTERS}", "-MBehindNode", f"{name}.t",
                            log=log, cwd=SOURCE.path, env=env)
            cases = re.findall(r"^(not )?ok \d+ (?:- )?(.*)((?:\n+#.*)*)", output, re.M)
            expect(f"1..{len(cases)}\n" in output, f"{name}.t did not finish; see {log}")
            # The last two cases of each file only check nginx's error log.
            for failed, case, details in cases[:-2]:
                yield Result(f"{name}/{case}", f"not ok {details}" if failed or "# skip" in case else "")
