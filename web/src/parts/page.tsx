// The frame of a page, and what it shows while it waits or has failed.

import { type ReactNode, useEffect, useRef, useState } from "react";
import type { SWRResponse } from "swr";
import { Link, useLocation } from "wouter";
import { useData } from "../api";
import type { Problem } from "../api/send";
import { settings } from "../settings";
import { t } from "../text";
import { explain } from "./explain";

let isFirstPage = true;

/** It takes the focus, which tells a screen reader of the new page. */
export function Title({ children, lang }: { children: string; lang?: string }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = children.includes(settings.name) ? children : `${children} · ${settings.name}`;
    if (!isFirstPage) heading.current?.focus({ preventScroll: true });
    isFirstPage = false;
  }, [children]);
  return (
    <h1 ref={heading} tabIndex={-1} lang={lang}>
      {children}
    </h1>
  );
}

export const Message = ({ title, text, children }: { title: string; text?: string; children?: ReactNode }) => (
  <div className="message">
    <Title>{title}</Title>
    {text && <p className="muted">{text}</p>}
    {children ?? (
      <Link className="button" href="/search">
        {t("Browse all products")}
      </Link>
    )}
  </div>
);

export const NotFound = () => <Message title={t("Nothing here")} text={t("This page does not exist, or not any more.")} />;

export const Waiting = () => <div className="waiting" role="status" aria-label={t("Loading")} />;

export function Failed({ problem, retry }: { problem?: Problem; retry: () => void }) {
  if (problem?.status === 404) return <NotFound />;
  const isOffline = problem?.status === 0 || !navigator.onLine;
  const title = isOffline ? t("You are offline") : problem?.isPassing ? t("We are busy right now") : t("That did not work");
  return (
    <Message title={title} text={problem && explain(problem)}>
      <button onClick={retry}>{t("Try again")}</button>
    </Message>
  );
}

export function Loaded<T>({ from, children }: { from: SWRResponse<T, Problem>; children: (data: T) => ReactNode }) {
  if (from.data !== undefined && from.error?.status !== 404) return children(from.data);
  return from.error ? <Failed problem={from.error} retry={() => from.mutate()} /> : <Waiting />;
}

export const Card = ({ title, children }: { title?: string; children: ReactNode }) => (
  <section className="card stack">
    {title && <h2>{title}</h2>}
    {children}
  </section>
);

export function Tabs({ label, links }: { label: string; links: [path: string, title: string][] }) {
  const [here] = useLocation();
  return (
    <nav className="tabs" aria-label={label}>
      {links.map(([path, title]) => (
        <Link key={path} href={path} aria-current={here.startsWith(path) ? "page" : undefined}>
          {title}
        </Link>
      ))}
    </nav>
  );
}

/** On a phone each row becomes a block. */
export function Table({ head, rows }: { head: string[]; rows: ReactNode[][] }) {
  if (!rows.length) return <p className="muted">{t("Nothing so far.")}</p>;
  return (
    <table>
      <thead>
        <tr>
          {head.map((it) => (
            <th key={it}>{it}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((cells, row) => (
          <tr key={row}>
            {cells.map((cell, at) => (
              <td key={at} data-label={head[at]}>
                {cell}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

type Pages<T> = {
  name: unknown[];
  read: (cursor?: string) => Promise<{ items: T[]; next_cursor?: string | null }>;
  children: (items: T[]) => ReactNode;
};

/** A list, one page at a time. Another `name` begins at the first. */
export const Paged = <T,>(pages: Pages<T>) => <Pager key={pages.name.join()} {...pages} />;

function Pager<T>({ name, read, children }: Pages<T>) {
  const [cursors, setCursors] = useState<string[]>([]);
  const page = useData([...name, cursors[0]], () => read(cursors[0]), { refreshInterval: 15_000 });
  const next = page.data?.next_cursor;
  return (
    <>
      <Loaded from={page}>{({ items }) => children(items)}</Loaded>
      <div className="row">
        {cursors.length > 0 && (
          <button className="plain" onClick={() => setCursors(cursors.slice(1))}>
            {t("Previous page")}
          </button>
        )}
        {next && (
          <button className="plain" onClick={() => setCursors([next, ...cursors])}>
            {t("Next page")}
          </button>
        )}
      </div>
    </>
  );
}
