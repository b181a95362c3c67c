<script setup>
const url = `/api/posts/${useRoute().params.id}`;
const { data: session } = useNuxtData("session");
const { data: post, refresh } = await useFetch(url);
const body = reactive({ text: "" });

async function save() {
  await $fetch(url, { method: "PUT", body });
  await refresh();
}
</script>

<template>
  <main>
    <p>{{ post.text }}</p>
    <form v-if="session.user" @submit.prevent="save">
      <input v-model="body.text" name="text">
      <button>Save</button>
    </form>
  </main>
</template>
