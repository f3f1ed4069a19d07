import { createRoot } from "react-dom/client";
import { App } from "./App";
import { loadSettings } from "./settings";
import { chooseLanguage } from "./text";
import "./style/base.css";
import "./style/shop.css";

document.documentElement.dataset.started = "true";

loadSettings().then(() => {
  chooseLanguage();
  createRoot(document.getElementById("app")!).render(<App />);
  keepFocus();
  // Not while the first page needs the connection.
  setTimeout(prepareForOffline, 3000);
});

/** When the control that had the focus goes, keyboard and screen reader would be back at the very top. */
function keepFocus() {
  let last: Node | undefined;
  addEventListener("focusin", (event) => (last = event.target as Node));
  const isLost = () => last?.isConnected === false && document.activeElement === document.body;
  new MutationObserver(() => isLost() && document.querySelector("h1")?.focus({ preventScroll: true })).observe(document.body, {
    childList: true,
    subtree: true,
  });
}

/** Browsers allow it with HTTPS, and on localhost. */
function prepareForOffline() {
  if (!("serviceWorker" in navigator) || import.meta.env.DEV) return;
  const workers = navigator.serviceWorker;
  const seenSoFar = () => performance.getEntriesByType("resource").map((it) => it.name);
  if (!workers.controller) workers.oncontrollerchange = () => workers.controller?.postMessage(seenSoFar());
  workers.register("/sw.js").catch(console.warn);
}
