<?php
// A careless plugin that personalizes a page without saying so. It affects only URLs with ?planted=NAME.
if (!isset($_GET['planted'])) {
    return;
}
if ($_GET['planted'] === 'cookie') {
    header('Cache-Control: public, max-age=600');
}
$nonce = bin2hex(random_bytes(16));
header("Content-Security-Policy: script-src 'nonce-$nonce'");
add_filter('the_content', fn ($content) => $content . '<p>' . esc_html(match ($_GET['planted']) {
    'cookie' => 'Welcome back, ' . ($_COOKIE['customer'] ?? 'guest'),
    'analytics' => isset($_COOKIE['_ga']) ? 'Returning customers save 10%' : '',
    'language' => str_starts_with($_SERVER['HTTP_ACCEPT_LANGUAGE'] ?? '', 'de') ? '9 EUR' : '9 USD',
    'address' => 'Your address is ' . $_SERVER['HTTP_X_FORWARDED_FOR'],
    'device-and-nonce' => (wp_is_mobile() ? 'Tap ' : 'Click ') . $nonce,
    'nonce' => $nonce . ' ' . date('r'),
}) . '</p>');
