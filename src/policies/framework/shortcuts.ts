/**
 * What a plugin of the shelf says so as not to be asked about each node holds for that plugin alone. A user's plugin that is a changed copy
 * of it, `{ ...plugin, filter }`, would inherit that, and its own rules would go unasked.
 */
import type { Plugin, PluginFactory } from "./types.js";

const SHORTCUTS = ["grouped", "nodeLabelsAsked", "podFactsAsked"] as const;
const makers = new WeakMap<object, PluginFactory>();

/** The same factory, whose shortcuts are recognised from now on. */
export function shelved(factory: PluginFactory): PluginFactory {
  const maker: PluginFactory = {
    ...factory,
    create: (args, context) => {
      const plugin = factory.create(args, context);
      for (const name of SHORTCUTS) if (plugin[name] !== undefined) makers.set(plugin[name], maker);
      if (plugin.postFilter !== undefined) makers.set(plugin.postFilter, maker);
      return plugin;
    },
  };
  return maker;
}

/** A plugin that `factory` has made, without the shortcuts that it has from another one of the shelf. */
export function withOwnShortcuts(plugin: Plugin, factory: PluginFactory): Plugin {
  const inherited = SHORTCUTS.filter(
    (name) => plugin[name] !== undefined && (makers.get(plugin[name]) ?? factory) !== factory,
  );
  if (inherited.length === 0) return plugin;
  return Object.create(
    plugin,
    Object.fromEntries(inherited.map((name) => [name, { value: undefined }])),
  ) as Plugin;
}

/** False of a user's PostFilter: it may hand other nodes or filters on to one of the shelf, of which nothing is known. */
export function hasShelvedPostFilter({ postFilter }: Plugin): boolean {
  return postFilter !== undefined && makers.has(postFilter);
}
