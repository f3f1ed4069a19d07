// Runs a panel's queries and shapes the answers as Grafana's Prometheus data source does.

import { createDataFrame, type DataFrame, FieldType, standardTransformers } from "@grafana/data";
import { lastValueFrom, of } from "rxjs";
import type { Panel, Target } from "../../dashboards/kit/model";
import type { Labels, Series } from "../../stores";
import type { View } from "../view";
import { interpolate, stepOf } from "./variables";

export interface PanelData {
  frames: DataFrame[];
  /** The `refId` of each query that found nothing. */
  unanswered: string[];
  error?: string;
}

const TRANSFORMERS = {
  merge: standardTransformers.mergeTransformer,
  organize: standardTransformers.organizeFieldsTransformer,
};

const toNumber = (text?: string) => (Number.isFinite(Number(text)) ? Number(text) : null);

function seriesFrame({ refId, legendFormat }: Target, { metric, values }: Series, times: number[]) {
  const displayName = legendFormat?.replace(/\{\{(\w+)\}\}/g, (_, label) => metric[label] ?? "").trim();
  const byTime = new Map(values);
  return createDataFrame({
    refId,
    fields: [
      { name: "Time", type: FieldType.time, values: times.map((time) => time * 1000) },
      {
        name: "Value",
        type: FieldType.number,
        labels: metric,
        config: { displayName },
        values: times.map((time) => toNumber(byTime.get(time))),
      },
    ],
  });
}

function tableFrame({ refId }: Target, rows: Series[], isOnlyQuery: boolean) {
  const labels = [...new Set(rows.flatMap(({ metric }) => Object.keys(metric)))];
  return createDataFrame({
    refId,
    fields: [
      ...labels.map((name) => ({ name, type: FieldType.string, values: rows.map(({ metric }) => metric[name] ?? "") })),
      {
        name: isOnlyQuery ? "Value" : `Value #${refId}`,
        type: FieldType.number,
        values: rows.map(({ values }) => toNumber(values[0][1])),
      },
    ],
  });
}

async function run(panel: Panel, target: Target, query: string, { stores, period }: View) {
  if (target.instant) {
    const found = await stores.instant(query, period.end);
    if (target.format === "table" && found.length > 0) return [tableFrame(target, found, panel.targets.length === 1)];
    return found.map((series) => seriesFrame(target, series, [series.values[0][0]]));
  }
  const step = stepOf(period);
  const [start, end] = [period.start, period.end].map((time) => time - (time % step));
  // Every step gets a value or a null, so that a line breaks where nothing is known.
  const times = Array.from({ length: (end - start) / step + 1 }, (_, index) => start + index * step);
  return (await stores.range(query, { start, end }, step)).map((series) => seriesFrame(target, series, times));
}

export async function loadPanel(panel: Panel, values: Labels, view: View): Promise<PanelData> {
  try {
    const answers = await Promise.all(
      panel.targets.map((target) => run(panel, target, interpolate(target.expr, values), view)),
    );
    let frames: DataFrame[] = answers.flat();
    for (const { id, options } of panel.transformations ?? []) {
      frames = await lastValueFrom(
        of(frames).pipe(TRANSFORMERS[id].operator(options as never, { interpolate: (text) => text })),
      );
    }
    return {
      frames,
      unanswered: panel.targets.filter((_, index) => answers[index].length === 0).map(({ refId }) => refId),
    };
  } catch (error) {
    return { frames: [], unanswered: [], error: (error as Error).message };
  }
}
