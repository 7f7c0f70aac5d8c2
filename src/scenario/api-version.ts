/** These are apart from the schemas, so that the web page can recognise a file without loading those. */
export const SCENARIO_API_GROUP = "seatrial.dev";
export const SCENARIO_API_VERSION = `${SCENARIO_API_GROUP}/v1alpha1` as const;
