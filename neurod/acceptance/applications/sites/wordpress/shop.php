<?php
// Turns the site in the current directory into a shop with two languages. Arguments: STEP CUSTOMER PASSWORD
// Each step needs a new process, because WordPress loads plugins and languages only when it starts.
[, $step, $customer, $customer_password] = $argv;
$_SERVER['HTTP_HOST'] = 'localhost';
define('PLL_ADMIN', true);
define('DISABLE_WP_CRON', true);
require './wp-load.php';
require_once './wp-admin/includes/admin.php';
wp_set_current_user(1);

if ($step === 'plugins') {
    switch_theme('twentytwentyfive');
    activate_plugins(['woocommerce/woocommerce.php', 'polylang/polylang.php']);
} elseif ($step === 'languages') {
    foreach ([['English', 'en', 'en_US'], ['Deutsch', 'de', 'de_DE']] as [$name, $slug, $locale]) {
        PLL()->model->add_language(compact('name', 'slug', 'locale') + ['rtl' => false, 'term_group' => 0]);
    }
} else {
    PLL()->model->set_language_in_mass();
    foreach (json_decode(file_get_contents('../articles.json')) as $index => $html) {
        $number = $index + 1;
        if ($number % 4) {
            $product = new WC_Product_Simple();
            $product->set_props(['name' => "Coffee $number", 'description' => $html, 'regular_price' => $number]);
            $product->save();
        } else {
            $article = ['post_title' => "Artikel $number", 'post_content' => $html, 'post_status' => 'publish'];
            pll_set_post_language(wp_insert_post($article), 'de');
        }
    }
    $account = wc_create_new_customer('customer@example.com', $customer, $customer_password);
    update_user_meta($account, 'billing_first_name', $customer);
    update_option('woocommerce_coming_soon', 'no');
    // Both plugins would otherwise redirect the first visit of an admin page to their setup wizards.
    delete_transient('_wc_activation_redirect');
    delete_transient('pll_activation_redirect');
    delete_option('rewrite_rules');
}
