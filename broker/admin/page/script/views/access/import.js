// Imports users as `godwit ctl users import` does: all are checked before the first is stored.

const kImportBytesMax = 16 * 2 ** 20;
const kBatchUsersMax = 1000;
// A letter may take three bytes, and a request has at most 256 KiB.
const kBatchLettersMax = 64_000;

/** @typedef {{line: number, name: string, hash: string, secret?: string}} ListedUser */

// These follow broker/cli/ctl/user_list.cc. Tables with further columns are left to the command.
const kSeparatorLine = /^"?sep=.?[",;\s]*$/i;
const kHeadingLine = new RegExp('^(name|user(name|id)?|login|id|clientid|device(id|name)?|' +
  'serial(number)?|mac(address)?|thing(name)?|imei|iccid|(dev)?eui|uuid|hostname|email|client|' +
  'benutzer(name)?)s?([,;\t](password|(password)?hash))?[,;\t]*$', 'i');
const kMacAddress = /^(([0-9a-f]{2}:){7}|([0-9a-f]{2}:){5})[0-9a-f]{2}(?=:|$)/i;
const kTwoColumns = /^"?([^,;\t"$]+)"?\s*[,;\t]\s*"?((\$|SCRAM-|pbkdf2_)[^"]*?)"?[,;\t]*$/;

/** @type {(file: File) => Promise<string>} */
async function text_of_file(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const is_little = bytes[0] === 0xFF || bytes[1] === 0;
  const is_big = bytes[0] === 0xFE || bytes[0] === 0;
  return new TextDecoder(is_big ? 'utf-16be' : is_little ? 'utf-16le' : 'utf-8').decode(bytes);
}

/** @type {(text: string, draws: boolean) => {users: ListedUser[], heading: string}} */
function read_user_list(text, draws) {
  if (/^\s*[[{][ \t]*["'{}[\]\r\n]/.test(text) || /^[^#\n]*password_hash"?[,;\t]"?\w/.test(text)) {
    throw new Problem('For JSON and the tables of EMQX, use godwit ctl users import FILE.');
  }
  const names = new Set();
  let heading = '';
  const users = text.split(/\r*\n|\r/).flatMap((whole, at) => {
    const row = whole.replace(/^[,;\s]+|(?<![,;\s])[,;\s]+$/g, '').replace(kTwoColumns, '$1:$2')
      .replace(/^"([^"]*)"$/, '$1');
    if (/^(#\s.*|#[^:]*)?$/s.test(row) || kSeparatorLine.test(whole)) return [];
    if (names.size === 0 && kHeadingLine.test(row.replace(/["_ -]/g, ''))) heading ||= row;
    if (row === heading) return [];
    const first = kMacAddress.exec(row)?.[0] ?? row.split(':')[0];
    const rest = row.slice(first.length);
    const [name, hash] = [first.trim(), rest.slice(1).replace(/\s#.*/, '').trim()];
    const fault = (names.has(name) && 'repeats a name') ||
      ((/^#|["\uFFFD]/.test(name) || kHidden.test(name)) &&
        'has a name with # in front, a quote, or a character that is invisible or not UTF-8') ||
      (!hash && !draws && 'is no NAME:HASH') ||
      (!rest.length && /[\s,;$|]|E\+|^[<[']|^[-=+_.`{}()\]]+$/.test(name) &&
        'may have several columns. Put a colon behind a name that is meant so');
    if (fault) throw new Problem(`Line ${at + 1} ${fault}.`);
    names.add(name);
    return {line: at + 1, name, hash};
  });
  return {users, heading};
}

/**
 * Gives a user a secret and its hash, in the forms of broker/access/passwords/drawn_secret.h.
 * @param {ListedUser} user
 */
async function draw_secret(user) {
  if (!isSecureContext) throw new Problem('A browser draws secrets only over TLS or on loopback.');
  user.secret = [...crypto.getRandomValues(new Uint8Array(32))]
    .map((byte) => byte.toString(16).padStart(2, '0')).join('');
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(user.secret));
  user.hash = `$drawn$${btoa(String.fromCharCode(...new Uint8Array(digest)))}`;
}

/**
 * Sends all users in batches, of which a node may take only the start.
 * @param {ListedUser[]} users
 * @param {{check: boolean, replace: boolean}} flags
 * @param {Proceed} proceed
 */
async function send_users(users, flags, proceed) {
  let [done, added, replaced, records, missing] = [0, 0, 0, 0, []];
  while (done < users.length) {
    proceed(`${flags.check ? 'Checked' : 'Confirmed as stored'}: ${count(done)} of ` +
      `${counted(users.length, 'user')}.`);
    let [lines, end] = ['', done];
    for (const {name, hash} of users.slice(done, done + kBatchUsersMax)) {
      if (lines.length > kBatchLettersMax) break;
      lines += `${name}:${hash}\n`;
      ++end;
    }
    const line_of = (/** @type {number} */ in_batch) => `Line ${users[done + in_batch - 1].line}`;
    const request = {users: lines, ...flags, more: end < users.length};
    const batch = await api('POST', 'users', request, !flags.check).catch((error) => {
      throw new Problem(text_of(error).replace(/Line (\d+) of `users`/, (_, at) => line_of(+at)));
    });
    if (batch.replaced > 0 && !flags.replace) {
      throw new Problem(`${line_of(batch.replacing_lines[0])} names a user who has another ` +
        'password, or is removed.');
    }
    records += batch.records;
    if (flags.check && records > batch.room) {
      throw new Problem(`There is room for only ${counted(batch.room, 'more user')}.`);
    }
    done += batch.added + batch.replaced + batch.unchanged;
    added += batch.added;
    replaced += batch.replaced;
    missing = batch.missing;
  }
  return {missing, message: `${flags.check ? 'Nothing is changed yet. The users would be' :
    'The users are'} stored: ${count(added)} added, ${count(replaced)} replaced, ` +
    `${count(done - added - replaced)} unchanged.`};
}

/** @type {(users: ListedUser[], replace: boolean, text: string, reloading: Reloading) => void} */
function confirm_import(users, replace, text, reloading) {
  const secrets = users.map(({name, secret}) => (secret ? `${name}:${secret}\n` : '')).join('');
  const download = () => save_file('godwit-secrets.txt', secrets);
  form_dialog('Store users', {
    text,
    is_destructive: replace,
    fields: () => secrets && [button('Download secrets', download),
      checkbox('I have saved the secrets', 'saved')],
    submit: ({saved}, proceed) => {
      if (secrets && !saved) throw new Problem('Save the secrets first. No node can show them.');
      return reloading(send_users(users, {check: false, replace}, proceed));
    },
  });
}

/** @param {Reloading} reloading */
const import_button = (reloading) => button('Import', () => {
  const chooser = field('File', 'file', '', {type: 'file'});
  form_dialog('Import users', {
    text: ['Each line is ', code('NAME:HASH'), ', as in a password file, or only a name.'],
    verb: 'Check',
    fields: () => [chooser, text_area('Or paste the lines', 'lines'),
      checkbox('Draw secrets for names without a hash', 'draws'),
      checkbox('Replace other passwords and removed users', 'replace')],
    submit: async ({lines = '', draws, replace}, proceed) => {
      const file = chooser.querySelector('input')?.files?.[0];
      if (file && lines) throw new Problem('Give a file or lines, not both.');
      if ((file?.size ?? lines.length) > kImportBytesMax) {
        throw new Problem(`Above ${size(kImportBytesMax)}, use godwit ctl users import FILE.`);
      }
      const {users, heading} = read_user_list(file ? await text_of_file(file) : lines, !!draws);
      if (users.length === 0) throw new Problem('The list has no user.');
      for (const user of users.filter((one) => !one.hash)) {
        proceed();
        await draw_secret(user);
      }
      const {message} = await send_users(users, {check: true, replace: !!replace}, proceed);
      proceed();
      const note = heading && ` "${heading}" is taken for a heading.`;
      confirm_import(users, !!replace, message + note, reloading);
    },
  });
}, {disabled: !may('all')});
