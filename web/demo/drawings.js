// A drawing for each kind of product that `shop-server seed` makes, on a square of 100 with the floor at 82.

// prettier-ignore
const COLOURS = {
  black: "34373c", white: "f7f5ef", grey: "8e949b", blue: "3f7cc0", green: "3d8a62", red: "cb4539", beige: "d6bd97",
  navy: "283d66", brown: "87593a", yellow: "ecbb3b", orange: "e77f35", pink: "e99aae", olive: "7b8046", purple: "7957a3",
};
const BACKDROPS = ["e9dfd1", "d9e4dc", "dbe3ec", "efdcd5", "e6e2cf"];

// Shapes are separated by `;`: a paint, for a line its width, and a path. The paints are the product's colour (c), its dark (d)
// and light (l) tones, black (k), white (w), metal (m) and wood (o). `box x y width height radius` and `dot x y radius` are paths too.
// prettier-ignore
const KINDS = {
  "t-shirts": "d M39 22h22v10H39z; c M39 22q11 11 22 0l13 5 12 16-11 8-6-7 1 36q-20 3-40 0l1-36-6 7-11-8 12-16z; d1.6 M39.5 23q10.5 11 21 0; d.5 M31 77q19 3 38 0M16 41l10 8M84 41l-10 8M56 40h8v8l-4 2-4-2z",
  mugs: "d5 M64 44c20-4 20 26 0 25; c M24 36h42v35q0 11-11 11H35q-11 0-11-11z; l M24 36a21 5 0 1 0 0-.01; k M27 36.500a18 3.4 0 1 0 0-.01; l2 M30 47v22; w1.5 M39 26c-5-5 4-7 0-12M50 26c-5-5 4-7 0-12",
  "phone-cases": "d box 64 32 4 12 1; c box 33 16 34 66 7; d box 36 19 16 17 4; k dot 41 24 3; k dot 41 31 3; w dot 48 27 1.2; l.8 dot 50 53 9",
  "water-bottles": "k2 M45 20c0-10 10-10 10 0; m box 44 24 12 6 0; k box 42 19 16 7 2; c M43 29h14q7 3 7 12v36q0 5-5 5H41q-5 0-5-5V41q0-9 7-12; l2 M41 42v28; d1 M36.5 75h27",
  notebooks: "w box 30 21 44 59 3; c box 27 19 45 62 3; d box 27 19 5 62 1; k box 64 19 2.5 62 0; w box 38 33 20 11 1; m.6 M41 37h14M41 40h9; o M38 81h3v6l-1.5-2-1.5 2z",
  socks: "d M56 18h18v40q0 6-5 10L54 80c-10 5-17-7-9-13l11-11z; c M36 21h18v38q0 6-5 10L34 81c-10 5-17-7-9-13l11-11z; w box 36 26 18 2 0; w box 36 30 18 2 0; w box 56 23 18 2 0; w box 56 27 18 2 0; l M54 56q1 9-7 14-6-10 7-14",
  "running-shoes": "d M19 42l21-3 3 14H20z; c M15 70q-2-15 4-29 12 14 21-3 14 18 36 23 11 2 11 9z; w M13 68q40 4 75 0 0 12-18 12H17q-6-2-4-12; k2 M17 81h54; w1.5 M45 45l-4 4M50 49l-4 4M56 53l-4 4; l2 M22 63h14M22 59h8",
  backpacks: "k2 M43 25c0-12 14-12 14 0; d box 22 55 56 23 4; c M27 43c0-28 46-28 46 0v32q0 7-7 7H34q-7 0-7-7z; d.8 M32 45c0-23 36-23 36 0; d box 34 56 32 21 4; l1 M37 62h26M59 62v5; o M50 38l5 5-5 5-5-5z",
  "desk-lamps": "m2.5 M37 78L25 48l28-24; k dot 25 48 3; w dot 66 41 6; c M49 23l8-6 5 6q15-1 20 11L53 51q-8-10-1-22z; c M22 82q0-7 15-7t15 7z",
  cushions: "c M19 22q31 7 62 0-7 30 0 60-31-6-62 0 7-30 0-60; l1 M50 33l19 19-19 19-19-19zM50 41l11 11-11 11-11-11z; d dot 50 52 2; d.6 M21 24l8 8M79 24l-8 8M21 80l8-8M79 80l-8-8",
  headphones: "m2 M25 60V44M75 60V44; d6 M25 45c0-33 50-33 50 0; k box 28 51 11 30 5; k box 61 51 11 30 5; c box 18 53 14 26 6; c box 68 53 14 26 6",
  knives: "m M38 56l46-38Q79 46 49 69z; w1 M49 67Q76 46 82 22; c M38 56l6 7-21 18q-10 1-7-7z; w dot 35 64 1; w dot 29 69 1; w dot 23 74 1",
  pans: "m4 M58 40l8-8; o7 M66 33l16-15; c dot 41 56 26; k dot 41 56 22; w M30 52c2-13 22-9 22 2 4 14-26 17-22-2; o dot 41 55 4.5",
  "rain-jackets": "d M34 30q-9 2-11 12l-7 30 9 2 10-28h30l10 28 9-2-7-30q-2-10-11-12z; c M33 30h34l3 51H30z; c M37 31c-4-24 30-24 26 0l-13 6z; k M42 28c-2-13 18-13 16 0l-8 6z; k.9 M50 34v46M40 60l-3 11M60 60l3 11; w.7 M45 35v9M55 35v9",
  chargers: "m3 M42 22v14M58 22v14; c box 30 34 40 48 7; k box 43 72 14 4 2; l M53 42L42 56h7l-2 10 11-14h-7z",
  "yoga-mats": "d M32 82l30-26h26L66 82z; c M21 58l34-26c16-7 27 11 17 22L41 79z; l dot 31 68 14; d1.4 M31 68c5-3 6 6 0 6-9 0-8-14 1-13 13 1 11 18-1 18",
  pens: "o M20 81l4-14 6-3 7 7-3 6z; k.6 M20 81l8-8; k8 M34 67l8-8; c M36 57l37-37c6-4 12 2 8 8L44 65z; m1.5 M54 40l7 7M76 28L65 39",
  blankets: "d box 17 67 66 15 7; c box 18 53 64 15 7; c box 20 38 60 16 8; d1 M30 46h49M28 61h53; l2.5 M36 39.500v41M64 39.500v41; l.7 M41 39v42M59 39v42",
  "bicycle-lights": "k4 dot 42 71 9; k box 36 55 13 8 1; k box 33 31 11 5 2; c box 18 34 48 23 7; m box 59 31 9 29 3; w M68 34c8 3 8 20 0 23z; w1.5 M78 36l8-5M80 45h9M78 55l8 5",
  screwdrivers: "m2.5 M30 54V28M50 52V17M70 56V35; c box 24 53 12 29 5; c box 43 49 14 33 5; c box 65 57 10 25 4; k3 M30 62v13M50 58v17M70 64v11",
  sweaters: "d M39 22l-13 5q-7 15-10 46l9 1 8-30h34l8 30 9-1q-3-31-10-46l-13-5z; c M39 22q11 10 22 0l9 4-1 51H31l-1-51z; d box 32 76 36 5 1; l1.5 M32 43l6-5 6 5 6-5 6 5 6-5 6 5M32 49l6-5 6 5 6-5 6 5 6-5 6 5",
  "chopping-boards": "c box 44 13 12 24 6; o box 28 32 44 50 7; w.5 box 32 36 36 42 4; w dot 50 19 2.3; c box 28 66 44 5 0",
  keyboards: `k1 M50 48c0-20 24-6 24-26; c box 11 47 78 34 4; ${Array.from({ length: 30 }, (_, at) => `w box ${14.5 + (at % 10) * 7.2} ${50 + Math.floor(at / 10) * 7.2} 6 6 1`).join("; ")}; l box 29 72 42 6 1; d box 14.5 72 13 6 1; o box 72 72 13 6 1`,
  tents: "k.4 M27 48L7 82M73 48l20 34; d M14 82c8-68 64-68 72 0z; c M25 82c5-68 45-68 50 0z; k M37 82q2-25 13-35 11 10 13 35z; l M50 47q4 22 15 26-3-18-15-26",
  shelves: "d3 M24 20v61M76 20v61; o box 19 40 62 3 1; o box 19 68 62 3 1; c box 30 23 5 17 1; w box 36 25 4 15 1; l box 41 22 5 18 1; w dot 64 34 6; c box 48 53 22 15 2; w box 30 64 14 4 1; k1.5 M56 58h6",
  dumbbells: "m5 M40 42h36; d box 29 29 14 26 4; d box 69 29 14 26 4; m6 M28 67h32; c box 15 52 17 30 5; c box 55 52 17 30 5; l.8 M17 61h13M17 73h13M57 61h13M57 73h13",
  drills: "m2 M12 34h16; k box 24 28 14 12 3; k M54 42h14l5 30H59z; o box 50 45 6 7 2; c box 35 23 45 22 8; c box 48 68 30 8 3; k box 46 74 34 8 2; d1.2 M67 29v10M71 29v10M42 25v18",
  "sleeping-bags": "c M33 33c-1-27 35-27 34 0q2 20-5 44-12 10-24 0-7-24-5-44; k M41 27a9 7 0 1 0 0-.01; d.8 M33 41q17 5 34 0M34 51q16 5 32 0M35 61q15 5 30 0M37 71q13 5 26 0; w.7 M59 31q5 10 1 32",
  "coffee-grinders": "m2 M47 36V25h26v-3; o dot 73 19 4.5; m M31 34h32q-1 12-11 15H42q-10-3-11-15; c box 29 50 36 30 2; o box 26 47 42 4 2; o box 26 78 42 4 2; d box 36 62 22 13 1; m dot 47 68 2",
  "office-chairs": "m3 M50 44v32M32 78l18-5 18 5; k2.5 M33 57l-4-12h-3M67 57l4-12h3; c box 35 15 30 34 9; c box 30 53 40 9 4; d.6 M39 27h22M39 37h22; k dot 32 80 2.5; k dot 68 80 2.5; k dot 50 80 2.5",
  workbenches: "d4 M22 48v32M78 48v32M22 72h56; c box 20 47 60 12 1; o box 13 42 74 6 1; m1.5 M32 53h8M60 53h8M58 36h24M82 32v8; k box 62 32 6 10 1; k box 72 32 5 10 1",
  loudspeakers: "c box 30 18 40 64 4; m dot 50 61 14; k dot 50 61 12.5; d dot 50 61 4.5; m dot 50 33 7; k dot 50 33 5.5",
};

const mix = (colour, grey, share) => `rgb(${colour.match(/../g).map((it) => Math.round(parseInt(it, 16) * (1 - share) + grey * share))})`;

/** SVG, if the kind and the colour are known. */
export function draw(kind, name) {
  const colour = COLOURS[name];
  if (!KINDS[kind] || !colour) return;
  const light = name === "white" ? "#b9c4c9" : mix(colour, 255, 0.4);
  const paints = { c: "url(#c)", d: mix(colour, 0, 0.24), l: light, k: "#202225", w: "#fdfcf8", m: "#a5adb5", o: "#cf9c5c" };
  const shapes = KINDS[kind].split("; ").map((shape) => {
    const [, paint, width, path] = shape.match(/(.)(\S*) (.*)/);
    const [form, x, y, a, b, radius] = path.split(" ");
    const element = { box: `rect x="${x}" y="${y}" width="${a}" height="${b}" rx="${radius}"`, dot: `circle cx="${x}" cy="${y}" r="${a}"` }[
      form
    ];
    return `<${element ?? `path d="${path}"`} ${width ? `fill="none" stroke-width="${width}" stroke` : "fill"}="${paints[paint]}"/>`;
  });
  const backdrop = BACKDROPS[(kind.length + name.charCodeAt(2)) % BACKDROPS.length];
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 100 100" stroke-linecap="round" stroke-linejoin="round">
    <linearGradient id="c" y2=".4"><stop stop-color="${mix(colour, 255, 0.14)}"/><stop offset="1" stop-color="${mix(colour, 0, 0.08)}"/></linearGradient>
    <radialGradient id="s"><stop stop-opacity=".3"/><stop offset="1" stop-opacity="0"/></radialGradient>
    <path d="M0 0h100v100H0z" fill="#${backdrop}"/><path d="M0 72h100v28H0z" fill="${mix(backdrop, 0, 0.05)}"/>
    <ellipse cx="51" cy="82" rx="38" ry="4.5" fill="url(#s)"/>${shapes.join("")}</svg>`;
}
