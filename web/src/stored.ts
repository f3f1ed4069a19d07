import { useMemo, useSyncExternalStore } from "react";

function subscribe(changed: () => void) {
  addEventListener("storage", changed);
  return () => removeEventListener("storage", changed);
}

/** A value that outlives the page. Where the browser allows no storage, it lasts as long as the page. */
export function stored<T>(name: string, area: "localStorage" | "sessionStorage" = "localStorage") {
  let unsaved: string | undefined;
  const text = () => {
    try {
      return unsaved ?? window[area].getItem(name);
    } catch {
      return null;
    }
  };
  const get = (): T | null => JSON.parse(text() ?? "null");
  const set = (value: T | null) => {
    try {
      window[area].setItem(name, JSON.stringify(value));
      unsaved = undefined;
    } catch {
      unsaved = JSON.stringify(value);
    }
    dispatchEvent(new Event("storage"));
  };
  return { get, set, use: () => useMemo(get, [useSyncExternalStore(subscribe, text)]) };
}
