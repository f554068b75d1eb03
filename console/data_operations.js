// Sends a write with an operation id, so that it is applied at most once however often the user repeats it.

import { storedToken } from "./login.js";
import { latestBoot, RequestError, requestJson } from "./request.js";

/** @import {Options} from "./request.js" */

/**
 * Is called while the outcome of a write is unknown, and returns when the user wants to repeat it.
 * @typedef {(error: RequestError) => Promise<void>} AskToRepeat
 */

const ANY_BOOT = "ffffffffffffffff";
const CLIENT = crypto.getRandomValues(new BigUint64Array(1))[0].toString(16).padStart(16, "0");
let sequence = 0;

/** @param {string} message */
const unsettled = (message) => new RequestError(0, { message, outcome: "unknown" });

/**
 * @param {string} method
 * @param {string} path
 * @param {Options} options
 * @param {AskToRepeat} [askToRepeat] Without it, an unknown outcome is thrown.
 * @param {string} boot
 * @returns {Promise<any>}
 */
export async function sendOnce(method, path, options, askToRepeat, boot = latestBoot || ANY_BOOT) {
  const id = `${CLIENT}.${++sequence}@${boot}`;
  const token = storedToken();
  for (let isFirst = true; ; isFirst = false) {
    const headers = { ...options.headers, "Ringkv-Operation-Id": isFirst ? `new ${id}` : id };
    try {
      return await requestJson(method, path, { ...options, headers });
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      if (isFirst && error.code === "WRONG_BOOT") return sendOnce(method, path, options, askToRepeat, ANY_BOOT);
      // A repetition that is turned away says nothing about the first try.
      const isTurnedAway = error.code === "" || [401, 403, 408, 429, 503].includes(error.status);
      if (!isFirst && isTurnedAway) error.isOutcomeUnknown = true;
      if (!error.isOutcomeUnknown || askToRepeat === undefined) throw error;
      if (!isFirst && !isTurnedAway) throw unsettled("the node can't tell whether the first Save was applied");
      await askToRepeat(error);
      // An operation id counts only within one token, so the node would apply the write again.
      if (storedToken() !== token) throw unsettled("the first Save was made under another login");
    }
  }
}
