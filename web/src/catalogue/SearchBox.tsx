import { useCombobox } from "downshift";
import { useEffect, useState } from "react";
import { useLocation, useSearchParams } from "wouter";
import { data, open, useData } from "../api";
import { t } from "../text";

/** Each question counts for the rate limit. */
const TYPING_PAUSE_MS = 200;

export function SearchBox() {
  const [, go] = useLocation();
  const searched = useSearchParams()[0].get("q") ?? "";
  const [typed, setTyped] = useState(searched);
  const [q, setQ] = useState("");
  useEffect(() => setTyped(searched), [searched]);
  useEffect(() => {
    const timer = setTimeout(() => setQ(typed === searched ? "" : typed.trim()), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const items =
    useData(q.length > 1 && ["suggestions", q], () => data(open.GET("/products/suggestions", { params: { query: { q } } }))).data?.items ??
    [];
  const search = (q: string) => go(q.trim() ? `/search?${new URLSearchParams({ q: q.trim() })}` : "/search");
  const box = useCombobox({
    items,
    inputValue: typed,
    selectedItem: null,
    onSelectedItemChange: ({ selectedItem }) => selectedItem && search(selectedItem),
  });
  const isOpen = box.isOpen && items.length > 0;
  const input = box.getInputProps({
    onChange: (event) => setTyped(event.currentTarget.value),
    onKeyDown: (event) => event.key === "Enter" && !event.nativeEvent.isComposing && !items[box.highlightedIndex] && search(typed),
  });
  return (
    <div className="search" role="search">
      <label className="spoken" {...box.getLabelProps()}>
        {t("Search products")}
      </label>
      <input {...input} aria-expanded={isOpen} placeholder={t("Search products")} enterKeyHint="search" maxLength={100} />
      <ul {...box.getMenuProps()} hidden={!isOpen}>
        {items.map((item, index) => (
          <li key={item} {...box.getItemProps({ item, index })}>
            {item}
          </li>
        ))}
      </ul>
    </div>
  );
}
