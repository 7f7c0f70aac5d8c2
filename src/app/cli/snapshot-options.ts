/** The flags with which `explain` and `schedule` change a snapshot first. */
import type { Command } from "commander";
import { collect, wholeNumber } from "./options.js";

export function addChangeOptions(command: Command): Command {
  return command
    .option("--add <path...>", "apply manifests: files, folders; workloads become their pods")
    .addOption(wholeNumber("--add-nodes <n>", "so many nodes more, like the one of --like", 1))
    .option("--like <node>", "the node that new ones are like")
    .option("--drain <node>", "cordon the node, its pods look for another (repeatable)", collect)
    .option(
      "--without-centre <zone>",
      "a zone is lost: its nodes stay listed, unreachable (repeatable; also --without-zone)",
      collect,
    )
    .option("--nodes-deleted", "with --without-centre: its Node objects are deleted, as clouds do");
}
