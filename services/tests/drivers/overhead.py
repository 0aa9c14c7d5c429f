#!/usr/bin/env python3
"""Measures the CPU time that a login adds to a get, and that the change log adds to a put.

One cluster with TLS serves both variants in alternating rounds: a static token against a JWT as long as a pod's, and a
keyspace without the change log against one with it. The result is the mean ratio of the rounds, with its 95 %
confidence interval. Many short rounds cancel out the changing speed of a shared machine.
"""

import argparse
import base64
import hashlib
import http.server
import json
import math
import secrets
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from functools import partial
from pathlib import Path

import clusters
from limited import LimitedAshlar, own_cgroup

POD_TOKEN_CHARS = 1150
# The keyspaces' names have the same length, as their requests must.
GRANTS = {"root": {}, "static": {"prefix": ""}, "quiet": {"keyspace": "quiet"}, "noisy": {"keyspace": "noisy"}}


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, format: str, *args: object) -> None:
        pass


def encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def start_provider(folder: Path) -> tuple[str, str]:
    """Serves the keys of an OIDC provider. Returns its URL, and a token for the user `bench`."""
    key, site = folder / "key.pem", folder / "site"
    (site / ".well-known").mkdir(parents=True)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), partial(QuietFiles, directory=str(site)))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{server.server_port}"
    subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
    modulus = subprocess.check_output(["openssl", "rsa", "-in", key, "-noout", "-modulus"], text=True).split("=")[1]
    (site / "keys").write_text(json.dumps({"keys": [{"kty": "RSA", "e": "AQAB", "n": encode(bytes.fromhex(modulus))}]}))
    (site / ".well-known/openid-configuration").write_text(json.dumps({"issuer": url, "jwks_uri": url + "/keys"}))

    claims = {"iss": url, "aud": "bench", "sub": "bench", "exp": int(time.time()) + 86_400, "pad": ""}
    header, signature_chars = encode(b'{"alg":"RS256"}'), 342
    spare_bytes = (POD_TOKEN_CHARS - len(header) - signature_chars) * 3 // 4 - len(json.dumps(claims))
    claims["pad"] = secrets.token_hex(spare_bytes // 2)
    signed = f"{header}.{encode(json.dumps(claims).encode())}"
    signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", key], input=signed.encode())
    return url, f"{signed}.{encode(signature)}"


def write_access(folder: Path, provider: str, tokens: dict[str, str]) -> dict[str, str]:
    """Writes the files of tokens and roles, and returns the cluster's settings."""
    entries = [
        {
            "name": name,
            "token_sha256": hashlib.sha256(tokens[name].encode()).hexdigest(),
            "grants": [grant | {"role": "write" if grant else "admin"}],
        }
        for name, grant in GRANTS.items()
    ]
    (folder / "tokens.json").write_text(json.dumps({"tokens": entries}))
    (folder / "peer-token").write_text(secrets.token_urlsafe(32))
    (folder / "access").write_text("user:bench write\n")
    return {
        "ASHLAR_AUTH_TOKENS_FILE": str(folder / "tokens.json"),
        "ASHLAR_AUTH_PEER_TOKEN_FILE": str(folder / "peer-token"),
        "ASHLAR_AUTH_ACCESS_FILE": str(folder / "access"),
        "ASHLAR_OIDC_ISSUER": provider,
        "ASHLAR_OIDC_AUDIENCE": "bench",
        "ASHLAR_OIDC_USER_CLAIM": "sub",
        "ASHLAR_AUDIT_CHANGES": "noisy",
    }


def cost_us(cluster: LimitedAshlar, command: list[str]) -> float:
    """Runs one round, and returns the servers' CPU time for an operation."""
    with clusters.client_process(command) as client:
        assert client.stdout
        client.stdout.readline()
        before = clusters.cpu_seconds(cluster.pids())
        result = client.stdout.readline().split()
        used = clusters.cpu_seconds(cluster.pids()) - before
    if len(result) != 3 or result[1] != "0":
        sys.exit(f"The load has failed, or had failed requests: {result}")
    return used * 1e6 / int(result[0])


def compare(cluster: LimitedAshlar, name: str, rounds: int, variants: list[list[str]]) -> None:
    costs: list[list[float]] = [[], []]
    for number in range(rounds + 1):
        for variant in (0, 1) if number % 2 else (1, 0):
            costs[variant].append(cost_us(cluster, variants[variant]))
    without, with_it = costs[0][1:], costs[1][1:]  # The first round warms up.
    logs = [math.log(b / a) for a, b in zip(without, with_it)]
    added, margin = 100 * math.expm1(statistics.mean(logs)), 200 * statistics.stdev(logs) / math.sqrt(rounds)
    print(f"| {name} | {statistics.median(without):.0f} | {added:+.1f} ± {margin:.1f} % |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("workloads", nargs="*", default=["get", "http-get", "put", "http-put"])
    parser.add_argument("--rounds", type=int, default=60)
    parser.add_argument("--cgroup", type=Path, default=own_cgroup(), help="the parent of the processes' cgroups")
    options = clusters.parse_options(parser, offset=1400)
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        program = clusters.build_go(clusters.BENCHMARK_CLIENTS, folder)
        provider, login = start_provider(folder)
        tokens = {name: secrets.token_urlsafe(32) for name in GRANTS} | {"login": login}
        clusters.WITHOUT_PROXY.addheaders = [("Authorization", "Bearer " + tokens["root"])]
        cluster = LimitedAshlar(options, folder / "cluster")
        try:
            cluster.spawn(**write_access(folder, provider, tokens))
            cluster.await_start("a healthy cluster", cluster.is_healthy)
            for keyspace in ("quiet", "noisy"):
                url = f"{cluster.urls[0]}/v1/keyspaces/{keyspace}?quota_bytes=0"
                clusters.until("a new keyspace", partial(clusters.fetch, url, "PUT", b"{}"))

            def load(workload: str, token: str) -> list[str]:
                is_http = workload.startswith("http-")
                servers = [url.split("//")[1] for url in cluster.urls] if is_http else cluster.endpoints
                path = f"/v1/keyspaces/{token}/kv/" if workload == "http-put" else "/v1/kv/"
                flags = {"workload": workload, "endpoints": ",".join(servers), "ca": cluster.ca_file, "keys-path": path}
                flags |= {"token": tokens[token], "warm-up": "300ms", "counted": "500ms"}
                return [program, *(f"-{name}={value}" for name, value in flags.items())]

            subprocess.run(load("fill", "static"), check=True)
            print("| workload | without, µs of CPU | added |\n|---|--:|--:|")
            for workload in options.workloads:
                is_get = workload.endswith("get")
                variants = [load(workload, token) for token in (("static", "login") if is_get else ("quiet", "noisy"))]
                name = f"`{workload}` with {'a login' if is_get else 'the change log'}"
                compare(cluster, name, options.rounds, variants)
                log = cluster.log("store-0").read_bytes()
                if not is_get and (b"keyspace=noisy key=" not in log or b"audit=lines_lost" in log):
                    sys.exit("The change log has lost lines, so its cost is not measured.")
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
