import { type DataFrame, renderMarkdown, type TimeRange } from "@grafana/data";
import { ErrorBoundaryAlert, PanelChrome, useTheme2 } from "@grafana/ui";
import { useMemo } from "react";
import type { Panel } from "../../dashboards/kit/model";
import type { Labels } from "../../stores";
import { linkTo } from "../location";
import { Graph } from "../panels/Graph";
import { Timeline } from "../panels/Timeline";
import { Bars, Rows, Stat } from "../panels/values";
import { useView } from "../view";
import { configure } from "./fields";
import type { PanelData } from "./frames";
import { interpolate } from "./variables";

export type PanelProps = {
  panel: Panel;
  frames: DataFrame[];
  values: Labels;
  range: TimeRange;
  width: number;
  height: number;
};

const DRAWINGS = { timeseries: Graph, stat: Stat, bargauge: Bars, table: Rows, "state-timeline": Timeline };

export function PanelFrame({ data, ...props }: Omit<PanelProps, "frames"> & { data: PanelData }) {
  const { panel, values } = props;
  const theme = useTheme2();
  const { timeZone } = useView();
  const frames = useMemo(() => configure(data.frames, panel, values, theme, timeZone), [data, theme]);
  const Drawing = DRAWINGS[panel.type];

  function content(width: number, height: number) {
    if (data.error)
      return (
        <p className="empty" role="alert" data-level="error">
          {data.error}
        </p>
      );
    if (frames.length === 0) return <p className="empty">{panel.fieldConfig.defaults.noValue ?? "No data"}</p>;
    return (
      <ErrorBoundaryAlert dependencies={[frames]}>
        <div className={`drawing ${panel.type}`} style={{ height }}>
          <Drawing {...props} frames={frames} width={width} height={height} />
        </div>
      </ErrorBoundaryAlert>
    );
  }

  return (
    <PanelChrome
      width={props.width}
      height={props.height}
      title={panel.title}
      description={() => renderMarkdown(interpolate(panel.description, values))}
      padding={["stat", "table"].includes(panel.type) ? "none" : "md"}
      actions={panel.links?.map(({ title, url }) => (
        <a key={title} className="panel-link" href={linkTo(interpolate(url, values))}>
          {title}
        </a>
      ))}
    >
      {content}
    </PanelChrome>
  );
}
