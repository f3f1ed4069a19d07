import { Alert, RefreshPicker, TimeRangePicker } from "@grafana/ui";
import type { ReactNode } from "react";
import { setParameters, zoom } from "./location";
import { type Loaded, REFRESH_INTERVALS, useView } from "./view";

function TimePicker() {
  const { range, timeZone } = useView();
  const half = (+range.to - +range.from) / 2;
  const move = (from: number, to: number) => () =>
    zoom({ from: +range.from + from, to: Math.min(+range.to + to, Date.now()) });
  return (
    <TimeRangePicker
      isOnCanvas
      value={range}
      timeZone={timeZone}
      onChange={({ raw }) => setParameters({ from: raw.from.valueOf(), to: raw.to.valueOf() })}
      onChangeTimeZone={(timezone) => setParameters({ timezone })}
      onMoveBackward={move(-half, -half)}
      onMoveForward={move(half, half)}
      onZoom={move(-half, half)}
    />
  );
}

interface Props {
  title: string;
  about?: string;
  controls?: ReactNode;
  /** The time range has no effect on this page. */
  timeless?: boolean;
  loaded?: Loaded<unknown>;
  children: ReactNode;
}

export function Page({ title, about, controls, timeless, loaded, children }: Props) {
  const { stores, interval, refresh, isRangeValid } = useView();
  return (
    <main aria-busy={loaded?.busy}>
      <title>{`${title} · ${stores.of.shop}`}</title>
      <header>
        <h1>{title}</h1>
        <p>{about}</p>
        {controls}
        {!timeless && <TimePicker />}
        {loaded && (
          <RefreshPicker
            isOnCanvas
            tooltip="Refresh"
            intervals={REFRESH_INTERVALS}
            value={interval}
            onRefresh={refresh}
            onIntervalChanged={(refresh) => setParameters({ refresh })}
          />
        )}
      </header>
      {!isRangeValid && (
        <Alert severity="warning" title="The time range in the address is not valid. This is the last hour." />
      )}
      {loaded?.error && <Alert title={loaded.error} />}
      {children}
    </main>
  );
}
