import { useState } from "react";

const SIZES = [200, 400, 800, 1600];

/** Pictures of other hosts are not shown: the page asks nobody else for anything. */
export const isOurs = (url?: string | null): url is string => !!url?.startsWith("/pictures/");

export function Picture({ url, sizes = "80px", alt = "", eager }: { url?: string | null; sizes?: string; alt?: string; eager?: boolean }) {
  const [failed, setFailed] = useState<string>();
  if (!isOurs(url) || failed === url) return <span className="picture none" />;
  const all = (format: string) => SIZES.map((size) => `${url.replace("800.jpg", `${size}.${format}`)} ${size}w`).join(", ");
  return (
    <picture className="picture">
      <source type="image/webp" srcSet={all("webp")} sizes={sizes} />
      <img loading={eager ? "eager" : "lazy"} sizes={sizes} srcSet={all("jpg")} src={url} alt={alt} onError={() => setFailed(url)} />
    </picture>
  );
}
