/** `seatrial schema`: the file formats as JSON Schemas. */
import { Argument, type Command } from "commander";
import { checkJsonSchema } from "../../../check/config.ts";
import { etcdStudyJsonSchema, scenarioJsonSchema, studyJsonSchema } from "../../../scenario/json-schema.ts";
import { EXIT } from "../exit.ts";
import type { Run } from "../program.ts";

const EXAMPLES = `
Examples:
  seatrial schema > seatrial.schema.json
  seatrial schema EtcdStudy > seatrial-etcd.schema.json
  seatrial schema Check > seatrial-check.schema.json

For editors that use the YAML language server, start a scenario with this line:
  # yaml-language-server: $schema=./seatrial.schema.json`;

const SCHEMAS = {
  Scenario: scenarioJsonSchema,
  Study: studyJsonSchema,
  EtcdStudy: etcdStudyJsonSchema,
  Check: checkJsonSchema,
};

export function defineSchemaCommand(command: Command, run: Run): void {
  command
    .description("Prints a file format as a JSON Schema (draft 2020-12), for editors and other tools.")
    .addArgument(new Argument("[kind]", "the file format").choices(Object.keys(SCHEMAS)).default("Scenario"))
    .addHelpText("after", EXAMPLES)
    .action((kind: keyof typeof SCHEMAS) =>
      run(async (terminal) => {
        terminal.out(JSON.stringify(SCHEMAS[kind](), undefined, 2));
        return EXIT.success;
      }),
    );
}
