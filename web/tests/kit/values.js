export const CHECKOUT = process.env.SHOP_CHECKOUT;
export const ADDRESS = { recipient: "Ada Lovelace", line1: "Lindenstraße 12", postal_code: "10115", city: "Berlin", country: "DE" };

/** One that no catalogue has. */
export const word = () =>
  "Z" + Array.from({ length: 4 }, () => "aeiou"[(Math.random() * 5) | 0] + "bdfklmnprt"[(Math.random() * 10) | 0]).join("");
