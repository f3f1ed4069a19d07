// Started by `./shop dashboards` with a task and its settings. A check prints one line of JSON.

import { checkSource, writeFiles } from "./check/source";
import { unmoved } from "./check/metrics";
import { readDashboards } from "./server/files";
import { type Settings, serve } from "./server/serve";
import { Stores } from "./stores";

const [task, json] = process.argv.slice(2);
const settings: Settings & { screenshots?: string; seconds: number } = JSON.parse(json);

async function findings(): Promise<string[]> {
  if (task === "write") {
    writeFiles(settings.checkout);
    return [];
  }
  if (task === "source") return checkSource(settings.checkout);
  const origin = await serve(settings);
  const [stores, dashboards] = [new Stores(settings, origin), readDashboards(settings.checkout)];
  if (task === "unmoved") return unmoved(stores, dashboards, settings.seconds);
  const { checkPages } = await import("./check/pages");
  return checkPages(stores, dashboards, settings.screenshots);
}

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit(0));

try {
  if (task === "serve") {
    console.log(
      `Dashboards, alerts, traces and logs of ${settings.namespace}/${settings.shop}: ${await serve(settings)}  (Ctrl-C to stop)`,
    );
  } else {
    process.stdout.write(JSON.stringify(await findings()), () => process.exit(0));
  }
} catch (error) {
  console.error((error as Error).message.split("\n")[0]);
  process.exit(1);
}
