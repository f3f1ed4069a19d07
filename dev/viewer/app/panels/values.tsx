// The panels that show current values: stat, bar gauge and table.

import { type DataFrame, getFieldDisplayName, VizOrientation } from "@grafana/data";
import { BarGaugeNamePlacement, TableCellHeight } from "@grafana/schema";
import {
  BarGauge,
  BarGaugeDisplayMode,
  BigValue,
  type BigValueColorMode,
  BigValueGraphMode,
  BigValueJustifyMode,
  type BigValueTextMode,
  Table,
  useTheme2,
} from "@grafana/ui";
import type { PanelProps } from "../dashboard/PanelFrame";

const current = (frames: DataFrame[]) =>
  frames.map(({ fields: [, field] }) => ({
    field,
    value: { ...field.display!(field.values[0]), title: getFieldDisplayName(field) },
  }));

export function Stat({ panel, frames, width, height }: PanelProps) {
  const theme = useTheme2();
  return current(frames).map(({ field, value }) => {
    const [link] = field.getLinks!({});
    return (
      <a key={value.title} href={link?.href} title={link?.title}>
        <BigValue
          theme={theme}
          value={value}
          width={width / frames.length}
          height={height}
          colorMode={panel.options.colorMode as BigValueColorMode}
          textMode={panel.options.textMode as BigValueTextMode}
          text={panel.options.text}
          graphMode={BigValueGraphMode.None}
          justifyMode={BigValueJustifyMode.Center}
        />
      </a>
    );
  });
}

export function Bars({ frames, width, height }: PanelProps) {
  const theme = useTheme2();
  const bars = current(frames);
  const longest = (part: "title" | "text") =>
    bars.map(({ value }) => value[part]).sort((a, b) => b.length - a.length)[0];
  return bars.map(({ field, value }) => (
    <BarGauge
      key={value.title}
      theme={theme}
      value={value}
      width={width}
      height={Math.min(52, Math.max(18, height / bars.length - 8))}
      field={{ ...field.config, max: field.state?.range?.max }}
      display={field.display}
      orientation={VizOrientation.Horizontal}
      displayMode={BarGaugeDisplayMode.Basic}
      namePlacement={BarGaugeNamePlacement.Left}
      alignmentFactors={{ title: longest("title"), text: longest("text") }}
      text={{ titleSize: 14, valueSize: 20 }}
      showUnfilled
    />
  ));
}

export function Rows({ panel, frames, width, height }: PanelProps) {
  return (
    <Table
      data={frames[0]}
      width={width}
      height={height}
      initialSortBy={panel.options.sortBy}
      cellHeight={TableCellHeight.Sm}
    />
  );
}
