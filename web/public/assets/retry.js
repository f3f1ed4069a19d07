// During an upgrade a page may come from a pod of one release, and ask one of the other for its script or its style.
addEventListener("load", () => {
  const page = document.documentElement;
  const isWhole = page.dataset.started && getComputedStyle(page).getPropertyValue("--text");
  const tries = isWhole ? 0 : Number(sessionStorage.tries ?? 0) + 1;
  sessionStorage.tries = tries;
  if (tries > 0 && tries < 8) setTimeout(() => location.reload(), 250 * 2 ** tries);
});
