import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "@playwright/test";
import { NodeClient } from "./node.mjs";
import { Origin } from "./origin.mjs";

const NEUROD = fileURLToPath(new URL("../../../bin/neurod", import.meta.url));
const PORTS = { first: 24_000, end: 25_000, perCluster: 10 };
const LOGGED_ERROR =
    /^\S+ ERROR |InvariantViolation|A task raised an exception|An exception(Caught| was thrown by)/;

/** Polling options for the startup of nodes, which is slow on a busy machine. */
export const STARTUP = { timeout: 240_000, intervals: [200] };

/** A cluster of packaged neurod processes on loopback, in front of one origin. */
export class Cluster {
    #folder = mkdtempSync(join(tmpdir(), "neurocache-e2e-"));
    #processes = new Map();
    #reservation;
    #launcher;

    origin = new Origin();
    nodes = [];

    /**
     * Starts the nodes and waits until all have a leader. Call `stop` even if this fails.
     * `nodeArguments` receives this cluster, and returns further arguments for its nodes.
     * `launcher` is a command that runs a node's command, which is appended to it.
     */
    async start(size, hosts, nodeArguments = () => [], launcher = []) {
        this.#launcher = launcher;
        await this.origin.start();
        this.#reservation = await reservePorts();
        const { port } = this.#reservation.address();
        const members = Array.from({ length: size }, (_, i) => ({
            id: i + 1,
            raft: `127.0.0.1:${port + 1 + 2 * i}`,
            edge: `127.0.0.1:${port + 2 + 2 * i}`,
        }));
        // With the default timing, a busy machine would cause elections that no test expects.
        const timing = { "election-timeout": size > 1 ? "3s" : "500ms", lease: "30s" };
        const config = JSON.stringify({ nodes: members, timing });
        const options = ["--slab-size", "16m", "--config", this.#write("nodes.yaml", config)];
        if (hosts.length > 0) {
            this.originsFile = this.#write("origins.yaml", this.origin.configFor(hosts));
            options.push("--origins", this.originsFile);
        }
        options.push(...nodeArguments(this));
        this.nodes = members.map((member) => this.#launch(member, options));
        for (const node of this.nodes) await this.#awaitLeader(node);
    }

    /** The path of a folder that is deleted together with the cluster. */
    get folder() {
        return this.#folder;
    }

    #write(name, text) {
        const file = join(this.#folder, name);
        writeFileSync(file, text);
        return file;
    }

    #launch({ id, edge }, options) {
        const dataDir = join(this.#folder, `node-${id}`);
        const node = new NodeClient({ id, url: `http://${edge}`, dataDir });
        const log = openSync(node.logFile, "a");
        const [program, ...words] = [...this.#launcher, NEUROD, "--id", String(id)];
        const child = spawn(program, [...words, "--data-dir", dataDir, ...options], {
            stdio: ["ignore", log, log],
            env: {
                ...process.env,
                XDG_STATE_HOME: this.#folder,
                // These nodes do too little for the optimizing compiler to pay off.
                NEURO_JAVA_OPTS: "-XX:TieredStopAtLevel=1",
            },
        });
        closeSync(log);
        // An interrupted run skips the teardown of a cluster that is still starting. A node that
        // survived would keep its ports, and answer the tests of the next run.
        const kill = () => child.kill("SIGKILL");
        process.once("exit", kill);
        child.once("exit", () => process.off("exit", kill));
        const relaunch = () => this.#launch({ id, edge }, options);
        this.#processes.set(id, { child, relaunch, exited: once(child, "exit") });
        return node;
    }

    async #awaitLeader(node) {
        const { child } = this.#processes.get(node.id);
        await expect(async () => {
            if (child.exitCode !== null) return;
            await node.request("/health");
            expect(await node.leader()).toBeGreaterThan(0);
        }).toPass(STARTUP);
        if (child.exitCode !== null) {
            throw new Error(`Node ${node.id} has stopped:\n${readFileSync(node.logFile, "utf8")}`);
        }
    }

    async kill(id, signal = "SIGKILL") {
        const { child, exited } = this.#processes.get(id);
        child.kill(signal);
        await exited;
    }

    /** Starts a node again after `kill`, and waits until it has a leader. */
    restart(id) {
        return this.#awaitLeader(this.#processes.get(id).relaunch());
    }

    /** Stops the nodes, and fails if any of them has logged an error. */
    async stop() {
        await Promise.all([...this.#processes.keys()].map((id) => this.kill(id)));
        this.origin.stop();
        this.#reservation?.close();
        const lines = this.nodes.flatMap((node) => readFileSync(node.logFile, "utf8").split("\n"));
        rmSync(this.#folder, { recursive: true });
        expect(lines.filter((line) => LOGGED_ERROR.test(line))).toEqual([]);
    }
}

/**
 * Reserves a block of ports by listening on its first one. Members must know each other's ports
 * before they start, so they cannot use port 0. The blocks lie below the ports that the system
 * gives to outgoing connections.
 */
export async function reservePorts() {
    for (let port = PORTS.first; port < PORTS.end; port += PORTS.perCluster) {
        const server = createServer().listen(port, "127.0.0.1");
        try {
            await once(server, "listening");
            return server;
        } catch (error) {
            if (error.code !== "EADDRINUSE") throw error;
        }
    }
    throw new Error(`No ports are free between ${PORTS.first} and ${PORTS.end}.`);
}
