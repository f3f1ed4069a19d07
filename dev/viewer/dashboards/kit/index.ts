export * from "./dashboard";
export * from "./field";
export * from "./links";
export * from "./panels";
export * from "./promql";
