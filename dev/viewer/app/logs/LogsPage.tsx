import { ALL, Picker, Search } from "../controls";
import { setParameters } from "../location";
import { Page } from "../Page";
import { useLoaded, useView, type View } from "../view";
import { LogLines } from "./LogLines";

const LIMIT = 200;
const FILTERS = { level: "Level", component: "Component", part: "Part" };

function search({ stores, period, get }: View) {
  const selected = Object.keys(FILTERS)
    .map((field) => [field, get(field, ALL)])
    .filter(([, value]) => value !== ALL);
  const extra_filters = JSON.stringify({ signal: "log", ...Object.fromEntries(selected) });
  // Plain words are looked for in every field: an error or an ID is seldom in the message itself.
  const text = get("query") || "*";
  const query = /^[\w\s./-]+$/.test(text) ? `*:i(${JSON.stringify(text)})` : text;
  return stores.records(`${query} | last ${LIMIT} by (_time)`, { ...period, extra_filters });
}

export function LogsPage() {
  const text = useView().get("query");
  const loaded = useLoaded(search);
  const { value: kinds = [] } = useLoaded(({ stores, period }) =>
    stores.records(`signal:=log | uniq by (${Object.keys(FILTERS)})`, period),
  );
  const lines = loaded.value;
  return (
    <Page title="Logs" about="Of all the shop's pods" loaded={loaded}>
      <div className="filters">
        <Search
          key={text}
          text={text}
          label="Text, or a LogsQL filter such as level:error -component:redis"
          onSearch={(query) => setParameters({ query })}
        />
        {Object.entries(FILTERS).map(([field, label]) => (
          <Picker
            key={field}
            label={label}
            parameter={field}
            options={kinds
              .map((kind) => kind[field])
              .filter(Boolean)
              .sort()}
          />
        ))}
      </div>
      {lines && (
        <LogLines
          title={lines.length < LIMIT ? "All matching lines" : `The latest ${LIMIT} lines`}
          about="Newest first"
          lines={lines}
        />
      )}
    </Page>
  );
}
