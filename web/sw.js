// The service worker: without a connection it answers with the app, and with what was seen of the catalogue. It keeps nothing
// that was asked for with a token. build.js puts APP, the name of this release's cache, and FILES in front.

const SEEN = "seen";
const MOST_SEEN = 600;
const PUBLIC = /^\/(pictures\/|storefront\.json|api\/v1\/(products|categories|recommendations))/;

addEventListener("install", (event) => event.waitUntil(install()));
addEventListener("activate", (event) => event.waitUntil(activate()));
addEventListener("message", (event) => event.waitUntil(Promise.allSettled(event.data.filter(isPublic).map(keepAgain))));
addEventListener("fetch", (event) => {
  const { request } = event;
  if (request.method !== "GET" || request.headers.has("authorization")) return;
  if (request.mode === "navigate") event.respondWith(fetch(request).catch(() => kept("/")));
  else if (FILES.includes(request.url.slice(origin.length))) event.respondWith(kept(request).then((it) => it ?? fetch(request)));
  else if (isPublic(request.url)) event.respondWith(freshOrKept(event));
});

const isPublic = (url) => url.startsWith(origin) && PUBLIC.test(url.slice(origin.length));
const kept = (request) => caches.match(request, { ignoreVary: true });
const keepAgain = async (url) => keep(url, await fetch(url, { cache: "force-cache" }));

async function install() {
  await (await caches.open(APP)).addAll(["/", ...FILES]);
  await skipWaiting();
}

async function activate() {
  for (const name of await caches.keys()) if (name.startsWith("app-") && name !== APP) await caches.delete(name);
  await clients.claim();
}

async function freshOrKept(event) {
  const answer = await fetch(event.request).catch(() => Response.error());
  if (answer.status === 0) return (await kept(event.request)) ?? answer;
  event.waitUntil(keep(event.request, answer.clone()));
  return answer;
}

async function keep(request, answer) {
  const cache = await caches.open(SEEN);
  if (answer.status === 404) await cache.delete(request);
  if (answer.status !== 200) return;
  await cache.put(request, answer);
  if (Math.random() < 0.05) for (const old of (await cache.keys()).slice(0, -MOST_SEEN)) await cache.delete(old);
}
