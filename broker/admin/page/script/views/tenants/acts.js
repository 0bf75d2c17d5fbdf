// Adds, changes, suspends and removes tenants.

const kByteUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const kTenantNameField = {required: true, pattern: '[a-zA-Z0-9][\\w.\\-]{0,63}',
  title: 'Up to 64 letters, digits and . _ -, beginning with a letter or digit'};

/** @type {(name: string, after?: string) => string} */
const tenant_path = (name, after) => about('tenants', name, after, 'name');

/**
 * Writes a size without rounding, so that saving a form does not change it.
 * @type {(bytes: number, unit?: number) => string}
 */
const exact_size = (bytes, unit = 0) => (bytes % 1024 === 0 && unit + 1 < kByteUnits.length ?
  exact_size(bytes / 1024, unit + 1) : `${bytes} ${kByteUnits[unit]}`);

/** @param {string | undefined} text */
function bytes_of(text) {
  if (!text) return undefined;
  const [, digits, unit = 'B'] = /^ *(\d+) *(\w+)? *$/.exec(text) ?? [];
  if (!digits || !kByteUnits.includes(unit)) {
    throw new Problem(`${text} is no size. Write a whole number and a unit, such as 64 MiB.`);
  }
  return Number(digits) * 1024 ** kByteUnits.indexOf(unit);
}

/** @param {Api.Tenant} [old] */
function tenant_fields(old) {
  /** @type {(label: string, name: keyof Api.Quotas) => Child} */
  const amount = (label, name) =>
    number_field(label, name, String(old?.quotas[name] || ''), {min: 0, placeholder: 'no quota'});
  /** @type {typeof amount} */
  const bytes = (label, name) => field(label, name,
    old?.quotas[name] ? exact_size(old.quotas[name]) : '', {placeholder: 'no quota'});
  const row = (/** @type {Child[]} */ ...fields) => el('div', {class: 'bar even'}, fields);
  return [
    !old && row(field('Name', 'name', '', kTenantNameField),
      field('Mount', 'mount', '', {placeholder: 'tenants/NAME/'})),
    note('It takes the clients that match all of these. A user or listener may end in *.'),
    row(field('User', 'user', old?.user), field('Role', 'role', old?.role),
      field('Listener', 'listener', old?.listener)),
    note('Quotas hold for the whole cluster. Bytes may have a unit, as in 64 MiB.'),
    row(amount('Connections', 'connections_max'), amount('Sessions', 'sessions_max'),
      amount('Messages a second', 'messages_per_second')),
    row(bytes('Retained bytes', 'retained_bytes_max'), bytes('Bytes a second', 'bytes_per_second')),
  ];
}

/** @param {Api.Tenant} [old] */
const tenant_button = (old) => dialog_button(old ? 'Change' : 'Add tenant', 'all', {
  text: old ? ['A client that ', code(old.name), ' no longer takes is disconnected. Unless ',
    code('tenants.required'), ' is on, it may come back without a tenant.'] :
    'The mount is the prefix of all its topics, and cannot be changed later.',
  verb: 'Save',
  fields: () => tenant_fields(old),
  submit: ({name, user, role, listener, mount, ...quotas}) =>
    api('PUT', tenant_path(old?.name ?? name), {user, role, listener, mount, only_new: !old,
      ...Object.fromEntries(Object.entries(quotas).map(([quota, text]) =>
        [quota, quota.includes('bytes') ? bytes_of(text) : number_of(text)]))}),
});

/** @param {Api.Tenant} tenant */
const suspension_button = ({name, state}) => (state === 'suspended' ?
  keyed('Resume', button('Resume', () => perform(api('POST', tenant_path(name, '/resume'))),
    {disabled: !may('steer')})) :
  guarded_button('Suspend', ['The clients of ', code(name), ' are disconnected without their ',
    'wills, and kept out. Sessions and messages stay, and queues keep filling.'],
  () => api('POST', tenant_path(name, '/suspend'))));

/**
 * Removes in as many requests as it takes, and then shows what remains.
 * @type {(name: string, choice: Arguments, proceed: Proceed) => Promise<void>}
 */
async function remove_tenant(name, choice, proceed) {
  /** @type {Api.TenantRemoval} */
  let part;
  let [cursor, erased] = [/** @type {string | null} */ (null), ''];
  do {
    proceed(erased && `${erased} Repeat the removal if it is interrupted.`);
    part = await api('DELETE', tenant_path(name), {...choice, cursor});
    cursor = part.next;
    erased = `Erased ${counted(part.sessions, 'session')}, ${count(part.retained)} retained and ` +
      `${count(part.delayed)} delayed messages so far.`;
  } while (cursor);
  show_dialog(`Removal of ${name}`, [
    el('p', {}, part.message),
    facts({'Sessions erased': count(part.sessions), 'Retained erased': count(part.retained),
      'Delayed erased': count(part.delayed)}),
    missing_notes(part.missing),
    part.remains.length > 0 && [el('h3', {}, 'What remains'),
      el('ul', {class: 'points'}, part.remains.map((one) => el('li', {}, one)))],
  ]);
}

const forget_box = () => checkbox('Forget the tenant too, so that it keeps no client out', 'forget');

/** @param {Api.Tenant} tenant */
const tenant_removal_button = ({name, mount}) => dialog_button('Remove', 'all', {
  text: ['The clients of ', code(name), ' are kept out. Its sessions with their queues, and all ',
    'retained and delayed messages below ', code(mount.split('%')[0]), ' are erased.'],
  is_destructive: true,
  word: name,
  fields: forget_box,
  submit: ({forget}, proceed) => remove_tenant(name, {forget}, proceed),
});

// A tenant whose table is deleted is in no list, but its data is still there.
const former_tenant_button = () => dialog_button('Remove by name', 'all', {
  text: ['Erases the sessions and the retained and delayed messages of a tenant, such as one whose ',
    code('[[tenant]]'), ' you have deleted from the file. Give its mount if that was not the default.'],
  is_destructive: true,
  word: 'erase',
  fields: () => [field('Name', 'name', '', kTenantNameField),
    field('Mount', 'mount', '', {placeholder: 'tenants/NAME/'}), forget_box()],
  submit: ({name, mount, forget}, proceed) => remove_tenant(name, {mount, forget}, proceed),
});
