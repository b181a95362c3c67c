"""Runs tlsfuzzer's scripts for TLS 1.2 and 1.3 against a node and, for comparison, against nginx."""

import re
import shlex
from concurrent.futures import ThreadPoolExecutor

from results import Result
from servers import ADAPTERS, HTTPS_PORT, Node, client, nginx
from sources import Checkout
from system import expect, install_debian_packages

SOURCE = Checkout("tlsfuzzer/tlsfuzzer", "14555fe211456c46deccc4b2d94751dbd894aece")
TLSLITE = Checkout("tlsfuzzer/tlslite-ng", "0d0316905c685ac88f927d44b22830ab58217da8")
NGINX_PORT = 5443
MAX_CASES_PER_SCRIPT = 20

# The scripts, grouped by the options that adapt them to the node's cipher suites and limits.
SCRIPTS = {
    "-C TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256": """
        ccs conversation cve_2004_0079 cve_2016_6309 early_application_data
        ecdhe_rsa_key_exchange_with_bad_messages fuzzed_ciphertext hello_request_by_client interleaved_CKE_with_CCS
        invalid_client_hello_w_record_overflow invalid_compression_methods invalid_content_type no_mlkem_in_old_tls
        record_layer_fragmentation renegotiation_disabled truncating_of_client_hello version_numbers zero_length_data""",
    "-d": """
        aes_gcm_nonces extended_master_secret_extension invalid_server_name_extension
        message_skipping no_heartbeat sessionID_resumption ssl_death_alert tls13_session_resumption
        tls13_version_negotiation""",
    # The excluded case switches to HTTP/2 and closes the connection, and fails if the server's SETTINGS come first.
    "-d -e 'resumption with alpn change'": "alpn_negotiation",
    "--repeat 1 -C TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256": "connection_abort",
    "--repeat 1": "tls13_connection_abort",
    "--extra-exts": "chacha20",
    "-d --no-new-ticket-on-resumption": "session_ticket_resumption",
    "-d --num-bytes 4096": "tls13_0rtt_garbage",
    "": """
        sig_algs x25519 tls13_ccs tls13_conversation
        tls13_crfg_curves tls13_ecdhe_curves tls13_empty_alert tls13_finished tls13_finished_plaintext tls13_hrr
        tls13_invalid_ciphers tls13_keyshare_omitted tls13_keyupdate tls13_legacy_version tls13_multiple_ccs_messages
        tls13_nociphers tls13_pkcs_signature tls13_record_layer_limits tls13_record_padding tls13_rsa_signatures
        tls13_signature_algorithms tls13_symetric_ciphers tls13_unencrypted_alert
        tls13_unrecognised_groups tls13_zero_content_type tls13_zero_length_data""",
}


def install():
    install_debian_packages(["python3-ecdsa", "python3-gmpy2"])
    SOURCE.install()
    TLSLITE.install()


def test(logs):
    with Node(logs) as node, nginx(logs, f"""
            listen 127.0.0.1:{NGINX_PORT} ssl http2;
            ssl_certificate {node.certificate};
            ssl_certificate_key {node.key};
            ssl_session_cache shared:sessions:1m;
            ssl_protocols TLSv1.2 TLSv1.3;
            ssl_ecdh_curve X25519:P-256:X448:P-521:P-384:ffdhe2048;
            ssl_ciphers ECDHE+AESGCM:ECDHE+CHACHA20;"""):
        ours = run_scripts(HTTPS_PORT, logs / "node")
        theirs = run_scripts(NGINX_PORT, logs / "nginx")
    (logs / "nginx-results.txt").write_text("".join(f"{result}\n" for result in theirs))
    print(f"for comparison, nginx passed {sum(not result.problem for result in theirs)} of {len(theirs)} cases")
    return ours


def run_scripts(port, logs):
    logs.mkdir()
    with ThreadPoolExecutor(3) as pool:
        runs = [pool.submit(run_script, script, shlex.split(options), port, logs / f"{script}.log")
                for options, scripts in SCRIPTS.items() for script in scripts.split()]
    return [result for each in runs for result in each.result()]


def run_script(script, options, port, log):
    output = client(
        "/usr/bin/python3", ADAPTERS / "run_tlsfuzzer.py", script, "-p", str(port), "-n", str(MAX_CASES_PER_SCRIPT),
        *options, log=log, env={"PYTHONPATH": f"{SOURCE.path}:{TLSLITE.path}", "PYTHONHASHSEED": "0"})
    cases = re.findall(r"^(.*) (?:\.\.\.|repeat \d+\.*)\n(?s:.*?)^RESULT:(.*)", output, re.M)
    expect(cases and "\nFAIL: " in output, f"{script} did not finish; see {log}")
    # A case that the script repeats counts once, and passes only if every repetition passes.
    return [Result(f"{script}/{case}", problem) for case, problem in dict(sorted(cases)).items()]
