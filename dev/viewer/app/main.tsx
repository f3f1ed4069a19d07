import { createRoot } from "react-dom/client";
import { fetchText } from "../stores";
import { App } from "./App";
import { followLinks } from "./location";

const root = createRoot(document.getElementById("root")!);
followLinks();
fetchText("/api/site").then(
  (site) => root.render(<App site={JSON.parse(site)} />),
  (error) => root.render(error.message),
);
