// Asks for a token, or sends a person back to the proxy's sign-on.

/** @param {Problem} [reason] Why the previous token is no longer accepted. */
function login_view(reason) {
  const token = field('Token', 'token', '',
    {type: 'password', required: true, pattern: '\\s*[!-~]+\\s*'});
  return el('section', {class: 'card login'},
    el('h1', {}, 'Sign in'),
    reason && el('p', {role: 'alert'}, badge('warn', reason.message)),
    reason?.is_of_sign_on && el('p', {}, button('Sign on again', () => location.reload())),
    form((values) => sign_in(values.token.trim()), token, submit_button('Sign in')),
    note('There is no default password. This command makes a token:'),
    el('pre', {}, 'godwit token FILE NAME --role operator'),
    note('Name the file in ', code('http.tokens_file'), ' of every node. The page keeps the ',
      'token until you close this tab.'),
    !isSecureContext && note(badge('warn', 'Without HTTPS the token is sent in the clear.')));
}
