<?php
// Runs the WordPress installer in the current directory. Arguments: URL USER PASSWORD
[, $site_url, $editor, $editor_password] = $argv;
define('WP_INSTALLING', true);
define('WP_SITEURL', $site_url);
require './wp-load.php';
require './wp-admin/includes/upgrade.php';

// The sample posts belong to a separate account, so that the editor's name appears on no public page.
wp_install('Example', 'owner', 'owner@example.com', true);
wp_insert_user(['user_login' => $editor, 'user_pass' => $editor_password, 'role' => 'editor']);
$wp_rewrite->set_permalink_structure('/%postname%/');
delete_option('rewrite_rules');

// All test visitors share one address, from which WordPress would accept only one comment every 15 seconds.
wp_mkdir_p(WPMU_PLUGIN_DIR);
file_put_contents(WPMU_PLUGIN_DIR . '/comments.php', "<?php add_filter('comment_flood_filter', '__return_false', 99);");
