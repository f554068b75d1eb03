// Gives members and racks their colours.

import { compareNames } from "./format.js";

/** @import {Member} from "./documents.js" */

// The classes c0 to c7 of theme.css.
export const COLOURS = 8;

export class Palette {
  /** @type {Map<string, string>} */
  #colours;

  /**
   * @param {Member[]} members
   * @param {boolean} byRack
   */
  constructor(members, byRack) {
    /** @param {Member} member */
    const groupOf = (member) => (byRack ? member.rack : member.name);
    const groups = [...new Set(members.map(groupOf))].sort(compareNames);
    this.#colours = new Map(members.map((member) => [member.name, `c${groups.indexOf(groupOf(member)) % COLOURS}`]));
  }

  /**
   * The class of a member's colour. It is empty for a name that is no member.
   * @param {string} name
   */
  of(name) {
    return this.#colours.get(name) ?? "";
  }
}
