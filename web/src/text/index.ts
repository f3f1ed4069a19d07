// Texts are written in English where they are used. Each other language has a file here, which check.js keeps complete.

import { settings } from "../settings";
import { stored } from "../stored";
import de from "./de.json";

const TRANSLATIONS: Record<string, Record<string, string>> = { de };

export const chosenLanguage = stored<string>("language");
export let language = "en";
/** With the browser's region, if it has one for the language. */
export let locale = "en";

export function chooseLanguage() {
  const wishes = [chosenLanguage.get() ?? "", ...navigator.languages].map((it) => it.slice(0, 2));
  language = wishes.find((it) => settings.languages.includes(it)) ?? settings.languages[0];
  locale = navigator.languages.find((it) => it.startsWith(language) && /^\w\w-\w\w$/.test(it)) ?? language;
  document.documentElement.lang = language;
}

export const t = (text: string, values: Record<string, string | number> = {}) =>
  (TRANSLATIONS[language]?.[text] ?? text).replace(/{(\w+)}/g, (_, name) => String(values[name]));

/** Browsers' own tables differ from ISO 4217, by which the shop counts. */
export const decimals = (currency: string) => settings.decimals[currency] ?? 2;
export const toUnits = (minor: number, currency: string) => minor / 10 ** decimals(currency);
export const toMinor = (units: string, currency: string) => Math.round(Number(units.replace(",", ".")) * 10 ** decimals(currency));

export const money = (minor: number, currency = settings.currency) =>
  toUnits(minor, currency).toLocaleString(locale, { style: "currency", currency, minimumFractionDigits: decimals(currency) });

export const time = (at: string) =>
  new Date(at).toLocaleString(locale, { dateStyle: "medium", timeStyle: "short" }).replace(/([^,]) /g, "$1\u00a0");
