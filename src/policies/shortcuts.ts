/**
 * What a plugin of the shelf says so as not to be asked about each node holds for that plugin alone. A user's plugin that is a changed copy
 * of it, `{ ...plugin, filter }`, would inherit that, and its own rules would go unasked.
 */
import type { Plugin, PluginFactory } from "./framework/types.js";

const SHORTCUTS = ["grouped", "nodeLabelsAsked", "podFactsAsked"] as const;
const ofShelf = new WeakSet<object>();

/** The same factory, whose shortcuts are recognised from now on. */
export function shelved(factory: PluginFactory): PluginFactory {
  return {
    ...factory,
    create: (args, context) => {
      const plugin = factory.create(args, context);
      for (const name of SHORTCUTS) if (plugin[name] !== undefined) ofShelf.add(plugin[name]);
      return plugin;
    },
  };
}

/** A user's factory, whose plugins keep only the shortcuts that they declare themselves. */
export function withOwnShortcuts(factory: PluginFactory): PluginFactory {
  const create: PluginFactory["create"] = (args, context) => {
    const plugin = factory.create(args, context);
    const inherited = SHORTCUTS.filter((name) => plugin[name] !== undefined && ofShelf.has(plugin[name]));
    if (inherited.length === 0) return plugin;
    return Object.create(
      plugin,
      Object.fromEntries(inherited.map((name) => [name, { value: undefined }])),
    ) as Plugin;
  };
  // Named, for they may be accessors of a class.
  const { name, description, origin } = factory;
  return { ...factory, name, description, origin, create };
}
