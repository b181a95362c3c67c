import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "@playwright/test";
import { findProgram } from "./chromium.mjs";
import { reservePorts, STARTUP } from "./cluster.mjs";

export const HAS_PEBBLE = ["pebble", "pebble-challtestsrv", "openssl"].every(findProgram);

/**
 * Pebble, the ACME test server from Let's Encrypt, with a DNS server that resolves every name to
 * 127.0.0.1. It validates hosts on `ports.http` and `ports.https` instead of ports 80 and 443.
 */
export class Pebble {
    #processes = [];
    #reservation;
    #certificate;

    /** Starts the servers, with their files in `folder`. Call `stop` even if this fails. */
    async start(folder) {
        this.#reservation = await reservePorts();
        const names = ["http", "https", "acme", "management", "dns", "dnsManagement"];
        const { port } = this.#reservation.address();
        this.ports = Object.fromEntries(names.map((name, i) => [name, port + 1 + i]));
        const address = (name) => `127.0.0.1:${this.ports[name]}`;

        this.#certificate = join(folder, "pebble.pem");
        const privateKey = join(folder, "pebble.key");
        const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext";
        const files = ["-out", this.#certificate, "-keyout", privateKey];
        execFileSync("openssl", [...request.split(" "), "subjectAltName=DNS:localhost", ...files], {
            stdio: "pipe",
        });
        const config = join(folder, "pebble.json");
        const pebble = {
            listenAddress: address("acme"),
            managementListenAddress: address("management"),
            certificate: this.#certificate,
            privateKey,
            httpPort: this.ports.http,
            tlsPort: this.ports.https,
        };
        writeFileSync(config, JSON.stringify({ pebble }));

        const unused = ["-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01="];
        const dns = ["-dns01", address("dns"), "-management", address("dnsManagement")];
        this.#run("pebble-challtestsrv", [...unused, ...dns]);
        this.#run("pebble", ["-config", config, "-dnsserver", address("dns")]);
        await expect(async () => {
            await this.resolve("localhost", "127.0.0.1");
            const url = `https://localhost:${this.ports.management}/roots/0`;
            const ca = readFileSync(this.#certificate);
            const [response] = await once(get(url, { ca, family: 4 }), "response");
            this.root = await text(response);
        }).toPass(STARTUP);
    }

    #run(program, words) {
        // By default, Pebble delays validations and rejects some requests at random.
        const env = { ...process.env, PEBBLE_VA_NOSLEEP: "1", PEBBLE_WFE_NONCEREJECT: "0" };
        const child = spawn(program, words, { env, stdio: "ignore" });
        const kill = () => child.kill("SIGKILL");
        process.once("exit", kill);
        child.once("exit", () => process.off("exit", kill));
        this.#processes.push({ kill, exited: once(child, "exit") });
    }

    /** An origins.yaml without sites, in which Pebble and its ports replace the public ones. */
    get config() {
        const directory = `https://localhost:${this.ports.acme}/dir`;
        return `listen:
  - http: 127.0.0.1:${this.ports.http}
  - https: 127.0.0.1:${this.ports.https}
acme:
  email: you@example.com
  directory: ${directory}
  ca: ${this.#certificate}
sites: {}
`;
    }

    /** Points a host's DNS record at an address. */
    async resolve(host, address) {
        const body = JSON.stringify({ host, addresses: [address] });
        await fetch(`http://127.0.0.1:${this.ports.dnsManagement}/add-a`, { method: "POST", body });
    }

    async stop() {
        for (const { kill } of this.#processes) kill();
        await Promise.all(this.#processes.map(({ exited }) => exited));
        this.#reservation?.close();
    }
}
