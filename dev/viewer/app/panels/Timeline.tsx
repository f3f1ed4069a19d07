// The state timeline, which Grafana's packages do not include.

import { type DataFrame, getFieldDisplayName } from "@grafana/data";
import { type CSSProperties, Fragment } from "react";
import type { PanelProps } from "../dashboard/PanelFrame";
import { useView } from "../view";

const TICK_MINUTES = [1, 2, 5, 10, 15, 30, 60, 180, 360, 720, 1440, 2880, 10_080];

/** The periods in which a series keeps its value. */
function periods({ fields: [time, { values }] }: DataFrame, from: number, to: number) {
  const starts = [...values.keys()].filter((index) => index === 0 || values[index] !== values[index - 1]);
  const all = starts.map((at, index) => ({
    value: values[at],
    start: Math.max(from, time.values[at]),
    end: time.values[starts[index + 1]] ?? to,
  }));
  return all.filter(({ value }) => value !== null);
}

function ticks(from: number, to: number, most: number) {
  const least = (to - from) / most;
  const step = TICK_MINUTES.map((minutes) => minutes * 60_000).find((step) => step >= least) ?? least;
  return Array.from({ length: most }, (_, index) => (Math.ceil(from / step) + index) * step).filter(
    (time) => time < to - least / 4,
  );
}

export function Timeline({ frames, range, width }: PanelProps) {
  const { formatTime } = useView();
  const [from, to] = [+range.from, +range.to];
  const percent = (duration: number) => `${(100 * duration) / (to - from)}%`;
  const clock = (time: number) => formatTime(time, to - from > 86_400_000 ? "MMM D HH:mm" : "HH:mm");
  const named = frames.map((frame) => ({ frame, name: getFieldDisplayName(frame.fields[1]) }));
  return (
    <div className="timeline" style={{ gridTemplateRows: `repeat(${frames.length}, minmax(14px, 36px)) 16px` }}>
      {named
        .sort((a, b) => a.name.localeCompare(b.name))
        .map(({ frame, name }) => (
          <Fragment key={name}>
            <span>{name}</span>
            <div>
              {periods(frame, from, to).map(({ value, start, end }, index) => {
                const { text, color } = frame.fields[1].display!(value);
                const style = {
                  left: percent(start - from),
                  width: percent(end - start),
                  "--color": color,
                } as CSSProperties;
                return (
                  <div key={start} className="state" style={style} title={`${text}, ${clock(start)} to ${clock(end)}`}>
                    <span>
                      {text}
                      {end === to && index > 0 && ` since ${clock(start)}`}
                    </span>
                  </div>
                );
              })}
            </div>
          </Fragment>
        ))}
      <span />
      <div>
        {ticks(from, to, Math.ceil(width / 120)).map((time) => (
          <time key={time} style={{ left: percent(time - from) }}>
            {clock(time)}
          </time>
        ))}
      </div>
    </div>
  );
}
