// Dashboards and runbooks are read for each request, so that a reload shows an edit.

import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { DASHBOARDS } from "../dashboards";
import type { Dashboard } from "../dashboards/kit/model";

/** Name without the extension → content. */
export function readFolder(checkout: string, folder: string, extension: string) {
  const names = readdirSync(join(checkout, folder)).filter((name) => name.endsWith(extension));
  return Object.fromEntries(
    names.map((name) => [basename(name, extension), readFileSync(join(checkout, folder, name), "utf8")]),
  );
}

export const readRunbooks = (checkout: string) => readFolder(checkout, "runbooks", ".md");

export function readDashboards(checkout: string): Dashboard[] {
  const rank = ({ uid }: Dashboard) => DASHBOARDS.findIndex((source) => source.uid === uid);
  const dashboards = Object.entries(readFolder(checkout, "dashboards", ".json")).map(([name, text]) => {
    try {
      return JSON.parse(text);
    } catch (error) {
      throw new Error(`dashboards/${name}.json: ${error}`);
    }
  });
  return dashboards.sort((one, other) => rank(one) - rank(other));
}
