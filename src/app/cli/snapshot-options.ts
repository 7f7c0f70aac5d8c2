/**
 * Adds the flags with which `explain` and `schedule` modify a cluster snapshot before scheduling, for example
 * by draining a node.
 */

import { type Command, Option } from "commander";
import { SIMULATION_LIMITS } from "../../kube/read/size-limits.ts";
import {
  addEncodingOption,
  clusterOption,
  collect,
  kubernetesVersionOption,
  wholeNumber,
} from "./options.ts";

export function addChangeOptions(command: Command): Command {
  return command
    .addOption(kubernetesVersionOption("the version of the snapshot's nodes"))
    .addOption(clusterOption())
    .option("--add <path...>", "apply manifests (files or folders) and create the pods of their workloads")
    .addOption(
      wholeNumber("--add-nodes <n>", "add n copies of the node given by --like", 1, SIMULATION_LIMITS.nodes),
    )
    .option("--like <node>", "the node that --add-nodes copies")
    .option("--drain <node>", "cordon a node, evict its pods and reschedule them (repeatable)", collect)
    .option(
      "--without-centre <zone>",
      "make all nodes of a zone unreachable; their Node objects remain (repeatable; also --without-zone)",
      collect,
    )
    .option(
      "--nodes-deleted",
      "with --without-centre: also delete the Node objects, as a cloud provider does",
    );
}

export function addAutoscalerOptions(command: Command): Command {
  command
    .addOption(
      new Option(
        "--autoscaler <name>",
        "show what this node autoscaler would launch and remove (default: the one whose objects are in the snapshot)",
      ).choices(["karpenter", "cluster-autoscaler", "none"]),
    )
    .option(
      "--node-group <name=min:max>",
      "a node group of the Cluster Autoscaler and its size limits (repeatable)",
      collect,
    )
    .option(
      "--prices <file>",
      "a CSV or .xlsx file of prices for Karpenter, with the columns type, price and unit (default unit: hour)",
    )
    .option("--spot-to-spot", "enable Karpenter's feature gate SpotToSpotConsolidation");
  return addEncodingOption(command, "prices");
}
