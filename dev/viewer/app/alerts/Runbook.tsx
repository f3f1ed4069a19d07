import { renderMarkdown } from "@grafana/data";
import { Alert, ClipboardButton } from "@grafana/ui";
import { RUNBOOKS } from "../../dashboards/kit/model";
import type { Labels } from "../../stores";
import { linkTo } from "../location";
import { useView } from "../view";

/** Sets the shell variables that the commands use. Labels may come from the address, so only plain names pass. */
function assignments(commands: string, labels: Labels) {
  const variables = Object.entries(labels).map(([name, value]) => [name.toUpperCase(), value]);
  const used = [...commands.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name);
  const set = variables.filter(([name, value]) => used.includes(name) && /^\w[\w.-]*$/.test(value));
  return set.map((variable) => variable.join("=")).join(" ");
}

const withLinks = (markdown: string) =>
  markdown.replace(/\]\(([^)\s]+)\)/g, (_, target) => `](${linkTo(new URL(target, RUNBOOKS).href)})`);

export function Runbook({ name, labels }: { name: string; labels?: Labels }) {
  const { site, stores } = useView();
  if (!Object.hasOwn(site.runbooks, name)) return <Alert severity="warning" title={`There is no runbook ${name}.`} />;
  // On the operator's pages, the namespace is the operator's.
  const known = { ...(!name.startsWith("ShopOperator") && stores.of), ...labels };
  // Text and blocks of commands alternate.
  const parts = site.runbooks[name].split(/^```.*$/m);
  return (
    <article className="box runbook">
      {parts.map((part, index) => {
        if (index % 2 === 0)
          return <div key={index} dangerouslySetInnerHTML={{ __html: renderMarkdown(withLinks(part)) }} />;
        const commands = (assignments(part, known) + part).trim();
        return (
          <div key={index} className="commands">
            <pre>{commands}</pre>
            <ClipboardButton icon="copy" size="sm" variant="secondary" getText={() => commands}>
              Copy
            </ClipboardButton>
          </div>
        );
      })}
    </article>
  );
}
