import { useLayoutEffect, useRef, useState } from "react";
import { type Dashboard, panelsOf } from "../../dashboards/kit/model";
import { Picker } from "../controls";
import { Page } from "../Page";
import { useLoaded, type View } from "../view";
import { loadPanel } from "./frames";
import { PanelFrame } from "./PanelFrame";
import { resolveVariables } from "./variables";

// Grafana's grid, in pixels.
const [ROW, GAP] = [30, 8];
/** Below this width panels are stacked. */
const NARROW = 760;

export const shortTitle = ({ title }: Dashboard) => title.replace("Shop / ", "");

async function load(dashboard: Dashboard, view: View) {
  const variables = await resolveVariables(dashboard, view);
  const panels = panelsOf(dashboard);
  const data = await Promise.all(panels.map((panel) => loadPanel(panel, variables.values, view)));
  if (data.every(({ error }) => error)) throw new Error(data[0].error);
  return { ...variables, range: view.range, data: new Map(panels.map((panel, index) => [panel, data[index]])) };
}

function useWidth() {
  const ref = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    setWidth(ref.current!.clientWidth);
    const observer = new ResizeObserver(([{ target }]) => setWidth(target.clientWidth));
    observer.observe(ref.current!);
    return () => observer.disconnect();
  }, []);
  return [ref, width] as const;
}

export function DashboardPage({ dashboard }: { dashboard: Dashboard }) {
  const loaded = useLoaded((view) => load(dashboard, view));
  const [ref, fullWidth] = useWidth();
  const { value } = loaded;
  const controls = value?.pickers.map((picker) => <Picker key={picker.parameter} {...picker} />);
  return (
    <Page title={shortTitle(dashboard)} about={dashboard.description} loaded={loaded} controls={controls}>
      <div className="grid" ref={ref}>
        {value &&
          dashboard.panels.map((panel) => {
            if (panel.type === "row") return <h2 key={panel.id}>{panel.title}</h2>;
            const columns = fullWidth >= NARROW ? panel.gridPos.w : panel.type === "stat" ? 12 : 24;
            const size = {
              width: Math.floor(((fullWidth + GAP) * columns) / 24 - GAP),
              height: panel.gridPos.h * (ROW + GAP) - GAP,
            };
            const data = value.data.get(panel)!;
            return (
              <div
                key={panel.id}
                className="panel"
                style={{ gridColumn: `span ${columns}` }}
                data-id={panel.id}
                data-unanswered={data.unanswered}
              >
                <PanelFrame panel={panel} data={data} values={value.values} range={value.range} {...size} />
              </div>
            );
          })}
      </div>
    </Page>
  );
}
