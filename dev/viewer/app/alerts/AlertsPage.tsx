import { dateTime } from "@grafana/data";
import type { Alert } from "../../stores";
import { linkTo } from "../location";
import { Page } from "../Page";
import { useLoaded, useView } from "../view";
import { Runbook } from "./Runbook";

const COMMON = ["alertname", "severity", "namespace", "shop"];

const ownLabels = ({ labels }: Alert) =>
  Object.entries(labels)
    .filter(([name]) => !COMMON.includes(name))
    .map((label) => label.join("="));
const identity = (alert: Alert) => [alert.name, alert.labels.severity, ...ownLabels(alert)].join(",");
/** Sorts firing before pending, critical before warning, old before new. */
const urgency = (alert: Alert) => alert.state + alert.labels.severity + alert.activeAt;

function AlertCard({ alert, isSelected }: { alert: Alert; isSelected: boolean }) {
  const { formatTime } = useView();
  const { annotations, labels, activeAt } = alert;
  const level = alert.state === "firing" ? labels.severity : alert.state;
  return (
    <section className="box alert-card" aria-current={isSelected}>
      <p>
        <span className="pill" data-level={level}>
          {level}
        </span>{" "}
        since {formatTime(activeAt, "MMM D HH:mm")}, {dateTime(activeAt).fromNow()}
      </p>
      <h2>{annotations.summary}</h2>
      <p>{annotations.description}</p>
      <p className="mono">{[alert.name, ...ownLabels(alert)].join(" ")}</p>
      <a className="link" href={linkTo(`/alerts?alert=${encodeURIComponent(identity(alert))}`)}>
        Runbook
      </a>
      <a className="link" href={linkTo(/\/d\/.+/.exec(annotations.dashboard_url)?.[0] ?? "/")}>
        Dashboard
      </a>
    </section>
  );
}

export function AlertsPage() {
  const { get } = useView();
  const loaded = useLoaded(async ({ stores }) =>
    (await stores.alerts()).sort((a, b) => urgency(a).localeCompare(urgency(b))),
  );
  const alerts = loaded.value;
  const selected = alerts?.find((alert) => identity(alert) === get("alert")) ?? alerts?.[0];
  return (
    <Page title="Alerts" about="What is firing or about to, silenced or not" loaded={loaded} timeless>
      {alerts?.length === 0 && (
        <p className="box empty" data-level="good">
          No alert is firing or pending.
        </p>
      )}
      {alerts && selected && (
        <div className="alerts">
          <div>
            {alerts.map((alert) => (
              <AlertCard key={identity(alert)} alert={alert} isSelected={alert === selected} />
            ))}
          </div>
          <Runbook name={selected.name} labels={selected.labels} />
        </div>
      )}
    </Page>
  );
}
