// Tells the shop what is looked at: seldom, because each report is a request against the rate limit, and never twice. Nothing is
// stored in the browser. See docs/recommendations.md.

import type { Schema } from "../api";
import { renew, session } from "../api/session";

type Lists = Required<Omit<Schema["ClickReport"], "visit_id">>;

const EVERY_MS = 15_000;
const MAX_LIST = 25;
/** Requests of the rate limit that are left to the customer. */
const RESERVE = 30;
const PAUSE_MS = 60_000;

/** `crypto.randomUUID` needs HTTPS. */
const newId = () =>
  "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replace(/x/g, () => (crypto.getRandomValues(new Uint8Array(1))[0] & 15).toString(16));

const objects = "globalPrivacyControl" in navigator && navigator.globalPrivacyControl;
let quietUntil = objects || navigator.webdriver ? Infinity : 0;
let visit = { id: newId(), user: session.get()?.user };
let waiting: Record<string, unknown[]> = {};
let timer: number | undefined;

export function note<List extends keyof Lists>(list: List, entry: Lists[List][number]) {
  const me = session.get();
  if (Date.now() < quietUntil || (me && me.role !== "customer")) return;
  if (me && Date.now() > me.renewAt) renew().catch(() => {});
  if (me?.user !== visit.user) {
    report();
    visit = { id: newId(), user: me?.user };
  }
  if ((waiting[list] ??= []).length < MAX_LIST) waiting[list].push(entry);
  timer ??= window.setTimeout(report, EVERY_MS);
}

async function report() {
  if (timer === undefined) return;
  clearTimeout(timer);
  const [me, body] = [session.get(), JSON.stringify({ visit_id: visit.id, ...waiting })];
  [waiting, timer] = [{}, undefined];
  const headers = new Headers({ "content-type": "application/json" });
  // What one person has clicked is never put down to the next.
  if (me && me.user === visit.user) headers.set("authorization", `Bearer ${me.access}`);
  try {
    const answer = await fetch("/api/v1/recommendations/clicks", { method: "POST", headers, body, keepalive: true, priority: "low" });
    if (!answer.ok || Number(answer.headers.get("x-ratelimit-remaining") ?? RESERVE) < RESERVE) quietUntil = Date.now() + PAUSE_MS;
    if ((await answer.json()).wanted === false) quietUntil = Infinity;
  } catch {
    quietUntil = Date.now() + PAUSE_MS;
  }
}

document.addEventListener("visibilitychange", () => document.hidden && report());
