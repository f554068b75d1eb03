// One open form of the Data page, from its first draft to the end of its write.

import { confirmed } from "./confirm.js";
import { Editor } from "./data_editor.js";
import { keepingText } from "./data_value.js";
import { Conflict } from "./data_writes.js";
import { FieldError, reworded, setLocked, TIME_NEEDED } from "./forms.js";
import { RequestError } from "./request.js";

/** @import {Draft, Layout} from "./data_editor.js" */
/** @import {AskToRepeat} from "./data_operations.js" */
/** @import {KeyState} from "./data_reads.js" */
/** @typedef {(seen: KeyState, draft: Draft, askToRepeat: AskToRepeat) => Promise<unknown>} Write */

const AFTER_CONFLICT = "Your text is kept. Save now writes it over what is shown above. Cancel leaves that as it is.";
const OVERWRITE = {
  title: "Save over the other change?",
  text: "Your text will replace what somebody else has written, which the page shows above the form.",
};

/** @param {Error} error */
export function writeProblem(error) {
  if (error instanceof Conflict) return `Conflict: ${error.message}`;
  if (!(error instanceof RequestError)) return error.message;
  const reason = error.status === 401 ? "your login had ended" : error.message;
  if (!error.isOutcomeUnknown) return `Nothing was written: ${reason}.`;
  return `The outcome is unknown: ${reason}. The change may still take effect.`;
}

export class Edit {
  editor;
  /** What the edit is based on. A watch never replaces it. A new key has none. */
  seen;
  #write;
  #hasConflict = false;
  /** @type {(() => void)?} It is set while the user decides whether to repeat a write with an unknown outcome. */
  #repeat = null;

  /**
   * @param {Layout} layout
   * @param {KeyState?} seen
   * @param {Write} write
   */
  constructor(layout, seen, write) {
    this.editor = new Editor(layout);
    this.seen = seen;
    this.#write = write;
  }

  get isInDoubt() {
    return this.#repeat !== null;
  }

  /**
   * Returns true when the draft is written. Otherwise the form shows why it is not.
   * @param {{setWriting: (isWriting: boolean) => void, show: (state: KeyState) => void}} panel
   */
  async save(panel) {
    const { form, problem } = this.editor;
    problem.clear();
    // The call that has sent the first try goes on.
    if (this.#repeat !== null) return void this.#repeat();
    try {
      const draft = this.editor.draft();
      for (const doubt of [...this.editor.doubts(draft), ...(this.#hasConflict ? [OVERWRITE] : [])])
        if (!(await confirmed({ ...doubt, action: "Save", refusal: "Keep editing" }))) return false;
      setLocked(form, true);
      panel.setWriting(true);
      await this.#write(/** @type {KeyState} */ (this.seen), draft, async (error) => {
        panel.setWriting(false);
        problem.show(new Error(`${writeProblem(error)} Save again to find out. It is never applied twice.`));
        await new Promise((resolve) => (this.#repeat = () => resolve(null)));
        this.#repeat = null;
        panel.setWriting(true);
      });
      return true;
    } catch (error) {
      setLocked(form, false);
      panel.setWriting(false);
      if (error instanceof Conflict && this.seen !== null) panel.show(error.present);
      problem.show(this.#judge(/** @type {Error} */ (error)));
      return false;
    }
  }

  /**
   * Returns what to show. After a conflict, the edit is based on the key's present state.
   * @param {Error} error
   */
  #judge(error) {
    if (error instanceof FieldError) return error;
    if (error instanceof RequestError && error.status === 400) {
      const worded = reworded(error, [
        [/\bttl\b|\bexpiry\b/, "ttl", TIME_NEEDED],
        [/overflow|64 bits/, "amount", "The counter can't take this amount, or is no longer a number."],
        [/^(?:the|a) key .*bytes/, "key", "A key can have at most 65,535 bytes."],
      ]);
      if (worded !== error) return worded;
    }
    if (error instanceof RequestError && error.isOutcomeUnknown)
      return new Error(`${writeProblem(error)} Check the value, because the next Save is a new write.`);
    if (!(error instanceof Conflict)) return new Error(writeProblem(error));
    if (this.seen === null) return new FieldError("key", `${error.message} Save your text under another key.`);
    const keeping = keepingText(error.present);
    if (keeping === null && !this.editor.isOfWholeKey) return new Error(`${error.message} New key creates it again.`);
    this.seen = error.present;
    this.#hasConflict = keeping !== null;
    this.editor.offerKeeping(keeping);
    if (keeping !== null) return new Error(`${writeProblem(error)} ${AFTER_CONFLICT}`);
    return new FieldError("expiry", `${error.message} Choose an expiry, and Save creates it again.`);
  }
}
