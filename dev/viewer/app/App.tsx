import { createTheme, type GrafanaTheme2, ThemeContext } from "@grafana/data";
import { Alert, ErrorBoundaryAlert, GlobalStyles, PortalContainer } from "@grafana/ui";
import { useMemo } from "react";
import { AlertsPage } from "./alerts/AlertsPage";
import { Runbook } from "./alerts/Runbook";
import { DashboardPage } from "./dashboard/DashboardPage";
import { LogsPage } from "./logs/LogsPage";
import { Menu } from "./Menu";
import { Page } from "./Page";
import { TracePage } from "./traces/TracePage";
import { TracesPage } from "./traces/TracesPage";
import { type Site, useViewOfUrl, ViewContext } from "./view";

function route(path: string, site: Site) {
  const [, section, name] = path.split("/");
  const dashboard = site.dashboards.find(({ uid }) => section === "d" && uid === name);
  if (dashboard) return <DashboardPage dashboard={dashboard} />;
  if (section === "traces") return name ? <TracePage id={name} /> : <TracesPage />;
  if (section === "logs") return <LogsPage />;
  if (section === "alerts") return <AlertsPage />;
  if (section === "runbooks")
    return (
      <Page title="Runbooks" timeless>
        <Runbook name={name?.replace(/\.md$/, "") || "README"} />
      </Page>
    );
  return (
    <Page title="Not found" timeless>
      <Alert severity="warning" title={`There is no page ${path}.`} />
    </Page>
  );
}

/** Grafana's theme for style.css. */
const cssVariables = ({ colors, typography }: GrafanaTheme2) => `:root {
  --canvas: ${colors.background.canvas}; --surface: ${colors.background.primary}; --raised: ${colors.background.secondary};
  --border: ${colors.border.weak}; --hover: ${colors.action.hover}; --text: ${colors.text.primary};
  --muted: ${colors.text.secondary}; --link: ${colors.text.link}; --good: ${colors.success.text};
  --warning: ${colors.warning.text}; --bad: ${colors.error.text}; --mono: ${typography.fontFamilyMonospace};
  color-scheme: ${colors.mode};
}`;

export function App({ site }: { site: Site }) {
  const view = useViewOfUrl(site);
  const isLight = view.get("theme", matchMedia("(prefers-color-scheme: light)").matches ? "light" : "dark") === "light";
  const theme = useMemo(() => createTheme({ colors: { mode: isLight ? "light" : "dark" } }), [isLight]);
  const path = view.url.pathname === "/" ? "/d/shop-overview" : view.url.pathname;
  return (
    <ThemeContext value={theme}>
      <ViewContext value={view}>
        <GlobalStyles />
        <style>{cssVariables(theme)}</style>
        <Menu path={path} />
        <ErrorBoundaryAlert key={path + JSON.stringify(view.stores.of)}>{route(path, site)}</ErrorBoundaryAlert>
        <PortalContainer />
      </ViewContext>
    </ThemeContext>
  );
}
