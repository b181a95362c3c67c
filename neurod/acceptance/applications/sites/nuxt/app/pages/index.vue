<script setup>
const { data: post } = await useFetch("/api/posts/1");
</script>

<template>
  <main>{{ post.text }}</main>
</template>
