<?php
// Installs WordPress, and publishes post 100 with a featured photo and twelve more.
define('WP_INSTALLING', true);
function wp_mail() { return true; }
require '/usr/share/wordpress/wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
wp_install('Blog', 'admin', 'admin@example.com', false);
update_option('show_avatars', 0);
update_option('permalink_structure', '');

// Enlarged noise compresses about as well as a photo.
function upload_photo(int $number): int {
    mt_srand($number);
    $noise = imagecreatetruecolor(100, 66);
    for ($i = 0; $i < 100 * 66; $i++)
        imagesetpixel($noise, $i % 100, intdiv($i, 100), mt_rand(0, 0xffffff));
    $file = wp_upload_dir()['path'] . "/photo-$number.jpg";
    imagejpeg(imagescale($noise, 1024), $file, 82);
    $id = wp_insert_attachment(['post_mime_type' => 'image/jpeg'], $file);
    wp_update_attachment_metadata($id, wp_generate_attachment_metadata($id, $file));
    return $id;
}

$content = '';
foreach (range(1, 12) as $number) {
    $id = upload_photo($number);
    $url = wp_get_attachment_url($id);
    $content .= <<<END
        <!-- wp:paragraph --><p>Day $number of the journey.</p><!-- /wp:paragraph -->
        <!-- wp:image {"id":$id} -->
        <figure class="wp-block-image"><img src="$url" alt="" class="wp-image-$id"/></figure>
        <!-- /wp:image -->
        END;
}
$post = wp_insert_post(['import_id' => 100, 'post_title' => 'A journey', 'post_content' => $content, 'post_status' => 'publish']);
set_post_thumbnail($post, upload_photo(0));
