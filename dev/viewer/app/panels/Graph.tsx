import {
  type DataFrame,
  type Field,
  formattedValueToString,
  getFieldDisplayName,
  getFieldSeriesColor,
} from "@grafana/data";
import type { VizLegendOptions } from "@grafana/schema";
import { PanelContextProvider, SeriesTable, TimeSeries, TooltipPlugin2, usePanelContext, useTheme2 } from "@grafana/ui";
import { useMemo, useState } from "react";
import type { PanelProps } from "../dashboard/PanelFrame";
import { interpolate } from "../dashboard/variables";
import { zoom } from "../location";
import { useView } from "../view";
import { Exemplars } from "./Exemplars";

/** `TooltipHoverMode.xAll`, which the package does not export. */
const HOVER_ALL_SERIES = 1;

function customize(frames: DataFrame[], changes: (field: Field) => object) {
  return frames.map(({ fields: [time, field], ...frame }) => {
    const custom = { ...field.config.custom, ...changes(field) };
    return { ...frame, fields: [time, { ...field, config: { ...field.config, custom } }] };
  });
}

function isolate(frames: DataFrame[], name?: string) {
  if (!frames.some(({ fields }) => getFieldDisplayName(fields[1]) === name)) return frames;
  return customize(frames, (field) => ({ hideFrom: { viz: getFieldDisplayName(field) !== name } }));
}

/** A series of one sample makes no line, and Grafana's component leaves its point out. */
const showLoneSamples = (frames: DataFrame[]) =>
  customize(frames, ({ values }) =>
    values.filter((value) => value != null).length === 1 ? { showPoints: "always" } : {},
  );

function Values({ frames, index }: { frames: DataFrame[]; index: number }) {
  const theme = useTheme2();
  const fields = frames.map(({ fields }) => fields[1]).filter(({ values }) => values[index] != null);
  const series = fields
    .sort((a, b) => b.values[index] - a.values[index])
    .map((field) => ({
      label: getFieldDisplayName(field),
      color: getFieldSeriesColor(field, theme).color,
      value: formattedValueToString(field.display!(field.values[index])),
    }));
  return (
    <div className="values">
      <SeriesTable
        timestamp={useView().formatTime(frames[0].fields[0].values[index], "MMM D HH:mm:ss")}
        series={series}
      />
    </div>
  );
}

export function Graph({ panel, frames, values, range, width, height }: PanelProps) {
  const { timeZone } = useView();
  const [isolated, setIsolated] = useState<string>();
  const shown = useMemo(() => isolate(showLoneSamples(frames), isolated), [frames, isolated]);
  const onToggleSeriesVisibility = (name: unknown) => setIsolated(name === isolated ? undefined : String(name));
  const traced = panel.targets.find(({ exemplar }) => exemplar);
  return (
    <PanelContextProvider value={{ ...usePanelContext(), onToggleSeriesVisibility }}>
      <TimeSeries
        frames={shown}
        timeRange={range}
        timeZone={timeZone}
        width={width}
        height={height}
        legend={panel.options.legend as VizLegendOptions}
      >
        {(config) => (
          <>
            <TooltipPlugin2
              config={config}
              hoverMode={HOVER_ALL_SERIES}
              queryZoom={zoom}
              render={(_, [index]) => <Values frames={frames} index={index ?? 0} />}
            />
            {traced && (
              <Exemplars
                key={interpolate(traced.expr, values)}
                config={config}
                query={interpolate(traced.expr, values)}
              />
            )}
          </>
        )}
      </TimeSeries>
    </PanelContextProvider>
  );
}
