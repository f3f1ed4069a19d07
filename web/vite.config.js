// `npx vite` shows edits at once, with the data of the shop at SHOP_URL.
const shop = process.env.SHOP_URL ?? "http://198.18.0.11:30080";

export default {
  build: { target: "es2022", modulePreload: { polyfill: false }, reportCompressedSize: false },
  server: { proxy: { "^/(api/|pictures/|storefront.json|manifest)": shop } },
};
