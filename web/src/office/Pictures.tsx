// A product's pictures. Files go straight to the store: see docs/pictures.md.

import { sha256 } from "@noble/hashes/sha2.js";
import { useState } from "react";
import { api, byId, data } from "../api";
import { send } from "../api/send";
import { sendWithToken } from "../api/session";
import { explain } from "../parts/explain";
import { Field } from "../parts/form";
import { Card } from "../parts/page";
import { isOurs, Picture } from "../parts/Picture";
import { sleep } from "../settings";
import { t } from "../text";

const TYPES = ["image/jpeg", "image/png", "image/webp"];
/** The largest that the shop shows. */
const SIDE = 1600;
const PATIENCE_MS = 120_000;

/** Cameras make more pixels than the shop takes, and than a slow connection should carry. */
async function reduced(file: File): Promise<Blob> {
  const whole = await createImageBitmap(file).catch(() => null);
  const scale = whole ? SIDE / Math.max(whole.width, whole.height) : 1;
  if (!whole || scale >= 1) return file;
  const canvas = new OffscreenCanvas(Math.round(whole.width * scale) || 1, Math.round(whole.height * scale) || 1);
  const pen = Object.assign(canvas.getContext("2d")!, { fillStyle: "white", imageSmoothingQuality: "high" });
  pen.fillRect(0, 0, SIDE, SIDE);
  pen.drawImage(whole, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob({ type: "image/jpeg", quality: 0.95 });
}

async function upload(chosen: File) {
  if (!TYPES.includes(chosen.type)) throw new Error(t("Only JPEG, PNG and WebP are taken."));
  const file = await reduced(chosen);
  if (file.size > 10 << 20) throw new Error(t("This file is too large."));
  const content = new Uint8Array(await file.arrayBuffer());
  const body = { content_type: file.type, bytes: file.size, sha256: btoa(String.fromCharCode(...sha256(content))) };
  const { id, url, headers } = await data(api.POST("/products/pictures", { body }));
  await (url.startsWith("/") ? sendWithToken : send)(new Request(url, { method: "PUT", headers, body: content })).catch(() => {
    throw new Error(t("The store of pictures has not taken it. Please try again."));
  });
  for (const end = Date.now() + PATIENCE_MS; Date.now() < end; await sleep(700)) {
    const picture = await data(api.PUT("/products/pictures/{id}/completion", byId(id)));
    if (picture.url) return picture.url;
    if (picture.reason) throw new Error(`${t("This is no picture that the shop can show.")} (${picture.reason})`);
  }
  throw new Error(t("The store of pictures has not taken it. Please try again."));
}

type Props = { urls: string[]; change: (how: (urls: string[]) => string[]) => void; isBusy: boolean; setBusy: (is: boolean) => void };

export function Pictures({ urls, change, isBusy, setBusy }: Props) {
  const [errors, setErrors] = useState<string[]>([]);
  const [name, setName] = useState("");
  async function addAll(input: HTMLInputElement) {
    setErrors([]);
    setBusy(true);
    for (const file of [...input.files!]) {
      setName(file.name);
      await upload(file).then(
        (url) => change((had) => [...new Set([...had, url])]),
        (error) => setErrors((had) => [...had, `${file.name}: ${explain(error)}`]),
      );
    }
    input.value = "";
    setBusy(false);
  }
  return (
    <Card title={t("Pictures")}>
      <ul className="uploads">
        {urls.map((url, at) => (
          <li key={url} className="stack tight">
            <Picture url={url} sizes="160px" alt={t("Picture {number}", { number: at + 1 })} />
            {!isOurs(url) && <small className="muted">{t("On another host, so not shown.")}</small>}
            <button type="button" className="link" onClick={() => change((had) => had.filter((it) => it !== url))}>
              {t("Remove")}
            </button>
            {at > 0 && (
              <button type="button" className="link" onClick={() => change((had) => [...new Set([url, ...had])])}>
                {t("Show first")}
              </button>
            )}
          </li>
        ))}
      </ul>
      <Field
        label={t("Add pictures")}
        type="file"
        accept={TYPES.join()}
        multiple
        required={false}
        disabled={isBusy}
        onChange={(event) => addAll(event.target)}
      />
      <p className="note" role="status">
        {isBusy && `${name}: ${t("Uploading …")}`}
      </p>
      {errors.map((it) => (
        <p key={it} className="note bad" role="alert">
          {it}
        </p>
      ))}
    </Card>
  );
}
