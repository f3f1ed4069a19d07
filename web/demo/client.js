// The API of the shop at SHOP_URL, for scripts and tests.

import { createHash, randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";

export const SHOP = process.env.SHOP_URL;

/** Until `look` gives something. */
export async function until(what, look, seconds = 120) {
  let last;
  for (const end = Date.now() + seconds * 1000; Date.now() < end; await setTimeout(500)) {
    const found = await Promise.resolve()
      .then(look)
      .catch((error) => void (last = error));
    if (found) return found;
  }
  throw new Error(`not within ${seconds} s: ${what}; ${last ?? ""}`);
}

/** A busy shop is asked again. */
const answerTo = (path, request) =>
  until(`${request.method} ${path.split("?")[0]}`, async () => {
    const answer = await fetch(new URL(path, SHOP), request);
    if (answer.status >= 500) throw new Error(await answer.text());
    return answer;
  });

export function client(token) {
  const authorization = token && { authorization: `Bearer ${token}` };
  async function call(method, path, body) {
    const headers = { "content-type": "application/json", "idempotency-key": randomUUID(), ...authorization };
    const answer = await answerTo(`/api/v1${path}`, { method, headers, body: JSON.stringify(body) });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
    return text && JSON.parse(text);
  }
  call.put = ({ url, headers }, body) =>
    answerTo(url, { method: "PUT", headers: { ...headers, ...(url.startsWith("/") && authorization) }, body });
  return call;
}

export const sha256 = (file) => createHash("sha256").update(file).digest("base64");

export const announce = (merchant, file, content_type = "image/png") =>
  merchant("POST", "/products/pictures", { content_type, bytes: file.length, sha256: sha256(file) });

export const verdict = (merchant, { id }) =>
  until(
    "the worker's verdict",
    async () => {
      const picture = await merchant("PUT", `/products/pictures/${id}/completion`);
      return picture.status !== "processing" && picture;
    },
    // The picture may wait behind others, and an attempt that fails is repeated after a minute.
    600,
  );

export async function upload(merchant, file, type) {
  const place = await announce(merchant, file, type);
  const answer = await merchant.put(place, file);
  if (!answer.ok) throw new Error(`the store answers ${answer.status} ${await answer.text()}`);
  return verdict(merchant, place);
}
