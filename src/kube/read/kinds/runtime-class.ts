/** Reads a node.k8s.io/v1 RuntimeClass. */
import type { RuntimeClass } from "../../api/runtime-classes.ts";
import type { Field } from "../field.ts";
import { readToleration } from "./affinity.ts";
import { readMetadata, readResourceList } from "./metadata.ts";

export function readRuntimeClass(object: Field): RuntimeClass {
  const scheduling = object.at("scheduling");
  return {
    kind: "RuntimeClass",
    metadata: readMetadata(object, "cluster"),
    handler: object.at("handler").string(),
    overhead: readResourceList(object.in("overhead", "podFixed")),
    nodeSelector: scheduling.at("nodeSelector").stringMap(),
    tolerations: scheduling.at("tolerations").list().map(readToleration),
  };
}
