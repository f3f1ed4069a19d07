// Small parts that several pages use.

import { Icon, Input } from "@grafana/ui";
import { Fragment, type ReactNode, useState } from "react";
import type { Labels } from "../stores";
import { linkTo, setParameters } from "./location";
import { useView } from "./view";

export const ALL = "$__all";

export function Search(props: { label: string; text?: string; onSearch: (text: string) => void }) {
  return (
    <Input
      aria-label={props.label}
      placeholder={props.label}
      defaultValue={props.text}
      prefix={<Icon name="search" />}
      onKeyDown={({ key, currentTarget }) => key === "Enter" && props.onSearch(currentTarget.value.trim())}
    />
  );
}

/** Sets a parameter of the URL to one of the options, or to all. */
export function Picker({ label, parameter, options }: { label: string; parameter: string; options: string[] }) {
  const selected = useView().url.searchParams.getAll(parameter).join(" + ") || ALL;
  return (
    <label className="picker">
      {label}
      <select
        aria-label={label}
        value={selected}
        onChange={({ target }) => setParameters({ [parameter]: target.value })}
      >
        {[...new Set([ALL, ...options, selected])].map((value) => (
          <option key={value} value={value}>
            {value === ALL ? "All" : value}
          </option>
        ))}
      </select>
    </label>
  );
}

/** A line that opens to show all fields of its span or log record. */
export function RecordRow({ record, className, children }: { record: Labels; className: string; children: ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  const names = Object.keys(record).filter((name) => !name.startsWith("_stream") && name !== "signal");
  return (
    <details className={`record ${className}`} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{children}</summary>
      {isOpen && (
        <dl>
          {names.sort().map((name) => (
            <Fragment key={name}>
              <dt>{name}</dt>
              <dd>{["order_id", "trace_id"].includes(name) ? <TraceLink id={record[name]} /> : record[name]}</dd>
            </Fragment>
          ))}
        </dl>
      )}
    </details>
  );
}

export function TraceLink({ id, children }: { id: string; children?: ReactNode }) {
  return (
    <a className="link" href={linkTo(`/traces/${encodeURIComponent(id)}`)}>
      {children ?? id}
    </a>
  );
}
