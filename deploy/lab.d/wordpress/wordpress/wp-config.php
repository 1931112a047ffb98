<?php
define('DB_HOST', getenv('WORDPRESS_DB_HOST'));
define('DB_NAME', getenv('WORDPRESS_DB_NAME') ?: 'wordpress');
define('DB_USER', getenv('WORDPRESS_DB_USER'));
define('DB_PASSWORD', getenv('WORDPRESS_DB_PASSWORD') ?: rtrim(file_get_contents(getenv('WORDPRESS_DB_PASSWORD_FILE')), "\r\n"));
define('DB_CHARSET', 'utf8mb4');
// A lab has no internet access, so update checks would only delay pages.
define('WP_HTTP_BLOCK_EXTERNAL', true);
$table_prefix = 'wp_';
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') {
    $_SERVER['HTTPS'] = 'on';
}
require __DIR__ . '/wp-keys.php';
require_once ABSPATH . 'wp-settings.php';
