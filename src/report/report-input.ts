export * from "../outages/scenario-results.js";
