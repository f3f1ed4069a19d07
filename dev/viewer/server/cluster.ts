// The API server, through `kubectl proxy` on a socket that only this user can open.

import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";

export type Answer = { status: number; body: string | Buffer; type?: string };
export type Cluster = (path: string) => Promise<Answer & { body: string }>;

const TIMEOUT_MS = 35_000;

/** `kubectl` is the program with the arguments that select the cluster. */
export async function connect([kubectl, ...selection]: string[]): Promise<Cluster> {
  const folder = mkdtempSync(join(tmpdir(), "shop-viewer-"));
  const socketPath = join(folder, "socket");
  const proxy = spawn(kubectl, [...selection, "proxy", "--unix-socket", socketPath], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  process.on("exit", () => {
    proxy.kill();
    rmSync(folder, { recursive: true, force: true });
  });
  await new Promise((listening, failed) => {
    proxy.stdout.once("data", listening);
    proxy.once("error", failed).once("exit", () => failed(new Error("kubectl proxy does not start")));
  });
  return async (path) => {
    try {
      const response = await new Promise<IncomingMessage>((answered, failed) => {
        get({ socketPath, path, signal: AbortSignal.timeout(TIMEOUT_MS) }, answered).on("error", failed);
      });
      return { status: response.statusCode!, body: await text(response) };
    } catch (error) {
      return { status: 504, body: String(error) };
    }
  };
}
