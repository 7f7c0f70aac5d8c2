/**
 * Notices a policy file that takes random numbers or the time from outside the simulation. Its results differ from
 * run to run, so they must not be called exact. The check reads only the file's own text.
 */
import type { PluginFactory } from "./framework/plugin.ts";

const COMMENTS = /\/\*[\s\S]*?\*\/|(?:^|\s)(?:\/\/|# ).*/gm;
const UNSEEDED = /\b(?:Math\.random|Date\.now|performance\.now|time\.time)(?=\()/;
/** Python's generators are reproducible if the program seeds them. */
const PYTHON_RANDOM = /^\s*(?:import|from) random\b|\b(?:np|numpy)\.random\b/m;
const PYTHON_SEED = /\b(?:seed|Random|default_rng)\([^)]/;

export function withUnseededWarning(factory: PluginFactory, fileText: string): PluginFactory {
  const text = fileText.replace(COMMENTS, "");
  const isPythonUnseeded = PYTHON_RANDOM.test(text) && !PYTHON_SEED.test(text);
  const source = UNSEEDED.exec(text)?.[0] ?? (isPythonUnseeded ? "random without a seed" : undefined);
  if (source === undefined) return factory;
  const warning = `policy ${factory.name}: it uses ${source}, so the same seed may not give the same results`;
  return {
    ...factory,
    create: (args, context) => {
      // A run that has opened a stream counts as random.
      context.streams.stream("policy-unseeded");
      const plugin = factory.create(args, context);
      return Object.assign(plugin, { warnings: [...(plugin.warnings ?? []), warning] });
    },
  };
}
